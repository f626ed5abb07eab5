package dev.gyre.replica.wire;

import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The place in the log of one call of the machine.
 *
 * @param logIndex the index of the entry
 * @param ordinal the number of the call among those that the entry causes, from 1
 */
public record Call(long logIndex, int ordinal) implements Comparable<Call> {
    @Override
    public int compareTo(Call other) {
        return logIndex != other.logIndex
                ? Long.compare(logIndex, other.logIndex)
                : Integer.compare(ordinal, other.ordinal);
    }

    public static void write(Call call, DataOutput out) throws IOException {
        out.writeLong(call.logIndex);
        out.writeInt(call.ordinal);
    }

    public static Call read(ByteBuffer in) {
        return new Call(in.getLong(), in.getInt());
    }
}
