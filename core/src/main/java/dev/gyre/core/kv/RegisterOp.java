package dev.gyre.core.kv;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a transaction in the {@code txn-rw-register} workload. On the wire it is an array such as
 * {@code ["w", 3, 7]} or {@code ["r", 3, null]}. Declare the component {@code List<RegisterOp> txn} in the request
 * and in the reply, which repeats the operations with the results of the reads:
 *
 * <pre>{@code
 * return switch (op) {
 *     case RegisterOp.Read read -> new RegisterOp.Read(read.key(), registers.get(read.key()));
 *     case RegisterOp.Write(long key, long value) -> {
 *         registers.put(key, value);
 *         yield op;
 *     }
 * };
 * }</pre>
 *
 * @since 0.4.0
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NONE)
public sealed interface RegisterOp {
    /** Returns the key that this operation accesses. */
    long key();

    /**
     * A read of a key.
     *
     * @param value the value that was read, which is null in a request and for a missing key
     */
    record Read(long key, @Nullable Long value) implements RegisterOp {
        @JsonValue
        JsonNode toJson() {
            return OpArray.write("r", key, value);
        }
    }

    /** A write of a value to the register of a key. */
    record Write(long key, long value) implements RegisterOp {
        @JsonValue
        JsonNode toJson() {
            return OpArray.write("w", key, value);
        }
    }

    /**
     * Returns the operation that a JSON array describes.
     *
     * @throws IllegalArgumentException if it is not an operation of this workload
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static RegisterOp fromJson(JsonNode json) {
        var op = OpArray.read(json, "w");
        return op.isRead()
                ? new Read(op.key(), op.value().isNull() ? null : op.number())
                : new Write(op.key(), op.number());
    }
}
