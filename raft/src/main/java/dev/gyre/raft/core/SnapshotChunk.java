package dev.gyre.raft.core;

import dev.gyre.core.Internal;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Internal: a part of a snapshot's content. Chunks are compared by content.
 *
 * @param snapshot the description of the whole snapshot
 * @param offset the position of {@code bytes} in the content
 * @param bytes the part, which is not copied and must not be changed
 * @param crc32c the CRC-32C of {@code bytes}
 * @hidden
 */
@Internal
// The array is never changed, and equals() compares its content.
@SuppressWarnings("ArrayRecordComponent")
public record SnapshotChunk(Snapshot snapshot, long offset, byte[] bytes, int crc32c) {
    /**
     * Validates the chunk.
     *
     * @throws IllegalArgumentException if it does not lie within the snapshot
     */
    public SnapshotChunk {
        if (offset < 0 || offset + bytes.length > snapshot.sizeBytes()) {
            throw new IllegalArgumentException("chunk of " + bytes.length + " bytes at " + offset
                    + " is outside of its snapshot of " + snapshot.sizeBytes() + " bytes");
        }
    }

    /** Returns a chunk with the checksum of the given bytes. */
    public static SnapshotChunk of(Snapshot snapshot, long offset, byte[] bytes) {
        return new SnapshotChunk(snapshot, offset, bytes, checksum(bytes));
    }

    /** Returns the CRC-32C of the bytes, which is the checksum of chunks and snapshots. */
    public static int checksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** Returns whether the bytes match the checksum. */
    public boolean isIntact() {
        return checksum(bytes) == crc32c;
    }

    /** Returns whether this chunk ends at the end of the snapshot. */
    public boolean isLast() {
        return offset + bytes.length == snapshot.sizeBytes();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SnapshotChunk that
                && snapshot.equals(that.snapshot)
                && offset == that.offset
                && crc32c == that.crc32c
                && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * snapshot.hashCode() + Long.hashCode(offset)) + crc32c;
    }

    @Override
    public String toString() {
        return "SnapshotChunk[" + snapshot.last() + ", offset=" + offset + ", bytes=" + bytes.length + "]";
    }
}
