package dev.gyre.bench.bugs.support;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An operation of the workload {@code txn-list-append}, such as {@code ["append", 3, 7]} or {@code ["r", 3, null]}. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record ListOp(String function, long key, JsonNode value) {
    /** Returns whether this is a read. */
    public boolean reads() {
        return function.equals("r");
    }

    /** Executes a transaction on a map of immutable lists, and returns its operations with the results of the reads. */
    public static List<ListOp> execute(List<ListOp> transaction, Map<Long, List<Long>> lists) {
        var results = new ArrayList<ListOp>();
        for (var op : transaction) {
            var list = new ArrayList<>(lists.getOrDefault(op.key, List.of()));
            if (op.reads()) {
                var elements = JsonNodeFactory.instance.arrayNode();
                list.forEach(elements::add);
                results.add(new ListOp(op.function, op.key, elements));
            } else {
                list.add(op.value.asLong());
                lists.put(op.key, List.copyOf(list));
                results.add(op);
            }
        }
        return List.copyOf(results);
    }
}
