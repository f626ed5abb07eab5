package dev.gyre.bench.raft;

import java.io.Serializable;
import java.nio.ByteBuffer;

/**
 * What a replica's state machine has applied.
 *
 * @param count how many operations
 * @param checksum of their bytes and order
 */
public record AppliedDigest(long count, long checksum) implements Serializable {
    /** Reads what {@link #toBytes} has written. */
    public static AppliedDigest fromBytes(byte[] bytes) {
        var buffer = ByteBuffer.wrap(bytes);
        return new AppliedDigest(buffer.getLong(), buffer.getLong());
    }

    /** Returns the count and then the checksum. */
    public byte[] toBytes() {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(count)
                .putLong(checksum)
                .array();
    }
}
