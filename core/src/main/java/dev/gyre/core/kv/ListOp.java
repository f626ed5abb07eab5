package dev.gyre.core.kv;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * An operation of a transaction in the {@code txn-list-append} workload. On the wire it is an array such as
 * {@code ["append", 3, 7]} or {@code ["r", 3, null]}. Declare the component {@code List<ListOp> txn} in the request
 * and in the reply, which repeats the operations with the results of the reads:
 *
 * <pre>{@code
 * return switch (op) {
 *     case ListOp.Read read -> new ListOp.Read(read.key(), lists.getOrDefault(read.key(), List.of()));
 *     case ListOp.Append(long key, long element) -> {
 *         lists.computeIfAbsent(key, absent -> new ArrayList<>()).add(element);
 *         yield op;
 *     }
 * };
 * }</pre>
 *
 * @since 0.4.0
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NONE)
public sealed interface ListOp {
    /** Returns the key that this operation accesses. */
    long key();

    /**
     * A read of a key.
     *
     * @param elements the list that was read, which is empty in a request and for a missing key
     */
    record Read(long key, List<Long> elements) implements ListOp {
        /** Copies the elements, so that later appends do not change what was read. */
        public Read {
            elements = List.copyOf(elements);
        }

        @JsonValue
        JsonNode toJson() {
            return OpArray.write("r", key, elements.isEmpty() ? null : elements);
        }
    }

    /** An append of an element to the list of a key. */
    record Append(long key, long element) implements ListOp {
        @JsonValue
        JsonNode toJson() {
            return OpArray.write("append", key, element);
        }
    }

    /**
     * Returns the operation that a JSON array describes.
     *
     * @throws IllegalArgumentException if it is not an operation of this workload
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static ListOp fromJson(JsonNode json) {
        var op = OpArray.read(json, "append");
        return op.isRead() ? new Read(op.key(), op.numbers()) : new Append(op.key(), op.number());
    }
}
