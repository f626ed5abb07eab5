package dev.gyre.stream.state;

import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueWriter;
import java.util.List;

/** Estimates the serialized size of key groups with little memory, since it is needed when the heap is full. */
public final class SizeEstimate {
    /** The largest buffer. A key group that needs more counts with this size. */
    private static final int MAX_GROUP_BYTES = 1 << 20;

    /** The number of bytes after which the remaining groups are assumed to be like those before. */
    private static final long SAMPLE_BYTES = 8 << 20;

    private SizeEstimate() {}

    /** Returns roughly how many bytes a snapshot of {@code groups} would take, or less if single groups are huge. State on disk does not count. */
    public static long of(List<? extends GroupState> groups, Types types) {
        var buffer = new BytesOut(0, MAX_GROUP_BYTES);
        var writer = ValueWriter.forHeapEstimate(types, buffer);
        long bytes = 0;
        int sampled = 0;
        while (sampled < groups.size() && bytes < SAMPLE_BYTES) {
            buffer.clear();
            writer.restart(buffer);
            try {
                groups.get(sampled++).write(writer);
                bytes += buffer.size();
            } catch (CodecException | OutOfMemoryError tooLarge) {
                bytes += MAX_GROUP_BYTES;
            } catch (RuntimeException unserializable) { // a snapshot reports this; here the other groups still count
                bytes += buffer.size();
            }
        }
        return sampled == 0 ? 0 : bytes * groups.size() / sampled;
    }
}
