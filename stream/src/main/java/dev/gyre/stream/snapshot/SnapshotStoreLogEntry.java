package dev.gyre.stream.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** An entry in the Raft log of the replicated snapshot store. {@link ObjectStoreStateMachine} applies these. */
sealed interface SnapshotStoreLogEntry {
    /** Returns the number by which the proposing incarnation matches the committed entry to its promise. */
    long ticket();

    /**
     * Begins a chunked upload. The index of this entry becomes the id of the upload.
     *
     * @param size the size of the object in bytes
     * @param chunkBytes the size of each chunk but the last
     * @param maxBytes the proposer's size limit, which is in the entry so that all replicas apply the same one
     */
    record Begin(long ticket, String name, long size, int chunkBytes, long maxBytes) implements SnapshotStoreLogEntry {
        /** Rejects values that no node proposes, so that they are never applied. */
        public Begin {
            boolean isValid = size >= 0
                    && maxBytes <= ReplicatedSnapshots.Settings.BYTES_MAX
                    && chunkBytes > 0
                    && chunkBytes <= ReplicatedSnapshots.Settings.CHUNK_BYTES_MAX;
            if (!isValid) {
                throw new IllegalArgumentException("invalid upload: " + size + " bytes in chunks of " + chunkBytes
                        + " with a limit of " + maxBytes);
            }
        }
    }

    /**
     * One chunk of an upload.
     *
     * @param put the id of the upload
     * @param number the index of the chunk in the object, from 0
     */
    record Chunk(long ticket, long put, int number, Piece piece) implements SnapshotStoreLogEntry {}

    /**
     * Completes an upload, which makes the object visible.
     *
     * @param checksum the {@linkplain SnapshotStoreLogEntry#checksum combined checksum} of all chunks
     */
    record Seal(long ticket, long put, int checksum) implements SnapshotStoreLogEntry {}

    /**
     * Stores an object that fits in one chunk. If the outcome is unknown, the proposer does not learn the index of this
     * entry, so the upload has a random id instead.
     *
     * @param put the id of the upload, which is negative and so never equals a log index
     * @param fence the fence that the proposer had applied; the entry is rejected if there is a later one
     * @param maxBytes the proposer's size limit
     */
    record Whole(long ticket, long put, long fence, String name, long maxBytes, Piece piece)
            implements SnapshotStoreLogEntry {
        /** Rejects values that no node proposes, so that they are never applied. */
        public Whole {
            boolean isValid = put < 0
                    && maxBytes <= ReplicatedSnapshots.Settings.BYTES_MAX
                    && piece.length() <= ReplicatedSnapshots.Settings.CHUNK_BYTES_MAX;
            if (!isValid) {
                throw new IllegalArgumentException("invalid single-entry upload " + put + ": " + piece.length()
                        + " bytes with a limit of " + maxBytes);
            }
        }
    }

    /**
     * Removes an upload. For a negative id, the index of this entry becomes the fence.
     *
     * @param name the object to delete if the upload has been sealed. Only the uploader may name it, because no other
     *     node knows whether the object was reported as stored
     */
    record Drop(long ticket, long put, String name) implements SnapshotStoreLogEntry {
        /** Returns an entry that has no effect if the upload is sealed first. No object has an empty name. */
        static Drop unlessSealed(long ticket, long put) {
            return new Drop(ticket, put, "");
        }
    }

    /** Deletes an object. */
    record Delete(long ticket, String name) implements SnapshotStoreLogEntry {}

    /**
     * A range of an array, which is usually the encoded entry that carried the bytes.
     *
     * @param crc the CRC-32C of the bytes when they were written
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Piece(byte[] array, int from, int length, int crc) {
        /** Returns a range of an array with its current checksum. */
        static Piece of(byte[] array, int from, int length) {
            return new Piece(array, from, length, PartFormat.crc(array, from, length));
        }

        boolean isDamaged() {
            return PartFormat.crc(array, from, length) != crc;
        }
    }

    /** Returns the checksum for a seal: the CRC-32C of the chunks' checksums, in order. */
    static int checksum(Iterable<Piece> pieces) {
        var crc = new CRC32C();
        var four = ByteBuffer.allocate(Integer.BYTES);
        for (var piece : pieces) {
            crc.update(four.clear().putInt(piece.crc()).flip());
        }
        return (int) crc.getValue();
    }
}
