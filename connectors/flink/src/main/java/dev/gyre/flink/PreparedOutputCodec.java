package dev.gyre.flink;

import dev.gyre.stream.codec.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;

/** What sinks have prepared for a checkpoint, in Flink's state: each is given to one subtask, which shows it if it is not shown yet. */
final class PreparedOutputCodec {
    private PreparedOutputCodec() {}

    static ListStateDescriptor<byte[]> descriptor() {
        return new ListStateDescriptor<>("prepared", BytePrimitiveArraySerializer.INSTANCE);
    }

    static byte[] toBytes(Types types, String sink, Object prepared) {
        return types.toBytes(List.of(sink, prepared), "what sink \"" + sink + "\" has prepared");
    }

    /** By the names of sinks. */
    static SortedMap<String, List<Object>> read(Types types, Iterable<byte[]> all) {
        var bySink = new TreeMap<String, List<Object>>();
        for (var bytes : all) {
            var entry = (List<?>) Objects.requireNonNull(types.fromBytes(bytes, "what a sink has prepared"));
            bySink.computeIfAbsent((String) entry.getFirst(), first -> new ArrayList<>())
                    .add(entry.getLast());
        }
        return bySink;
    }
}
