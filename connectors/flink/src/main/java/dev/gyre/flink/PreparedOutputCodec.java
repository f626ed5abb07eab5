package dev.gyre.flink;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.codec.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;

/**
 * Encodes the output that sinks have prepared as Flink operator state. After a restore each entry goes to one subtask,
 * which commits it unless that has already happened.
 */
final class PreparedOutputCodec {
    private PreparedOutputCodec() {}

    static ListStateDescriptor<byte[]> descriptor() {
        return new ListStateDescriptor<>("prepared", BytePrimitiveArraySerializer.INSTANCE);
    }

    static byte[] toBytes(Types types, String sink, Object prepared) {
        return types.toBytes(List.of(sink, prepared), "the prepared output of sink \"" + sink + "\"");
    }

    /** Decodes the entries, and groups them by the name of their sink. */
    static SortedMap<String, List<Object>> read(Types types, Iterable<byte[]> all) {
        var bySink = new TreeMap<String, List<Object>>();
        for (var bytes : all) {
            var entry = decode(types, bytes);
            bySink.computeIfAbsent((String) entry.getFirst(), first -> new ArrayList<>())
                    .add(entry.getLast());
        }
        return bySink;
    }

    private static List<?> decode(Types types, byte[] bytes) {
        try {
            return (List<?>) Objects.requireNonNull(types.fromBytes(bytes, "the prepared output of a sink"));
        } catch (CodecException e) {
            throw new PermanentFailure(
                    "sink", "has prepared output in the checkpoint that this job cannot read: " + e.getMessage(), e);
        }
    }
}
