package dev.gyre.stream.snapshot;

import dev.gyre.stream.snapshot.SnapshotStoreLogEntry.Piece;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An object in chunks, while it is put and afterwards.
 *
 * @param put the index of the entry that began it
 * @param pieces its chunks, each from when it has come
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ChunkedSnapshotObject(
        String name,
        long put,
        long size,
        int chunkBytes,
        @Nullable Piece[] pieces) {
    /** What one takes beside its bytes: so that a great many empty ones count too. */
    static final int OVERHEAD = 256;

    /** What a chunk takes beside its bytes. */
    static final int CHUNK_OVERHEAD = 64;

    /** An object of which no chunk has come. */
    ChunkedSnapshotObject(String name, long put, long size, int chunkBytes) {
        this(name, put, size, chunkBytes, new Piece[Math.toIntExact((size + chunkBytes - 1) / chunkBytes)]);
    }

    /** As it is now: chunks that come later are not in it. */
    ChunkedSnapshotObject copy() {
        return new ChunkedSnapshotObject(name, put, size, chunkBytes, pieces.clone());
    }

    /** What it counts for against the bound, whether its chunks have come or not. */
    long counted() {
        return size + OVERHEAD + (long) CHUNK_OVERHEAD * pieces.length;
    }

    /** How many chunks have come. */
    int present() {
        return (int) chunks().stream().filter(Objects::nonNull).count();
    }

    boolean isWhole() {
        return present() == pieces.length;
    }

    /** The chunks, in order; none where one is missing. */
    List<@Nullable Piece> chunks() {
        return Arrays.asList(pieces);
    }

    /** Whether a chunk has its place and its length; one that came before stays as it is. */
    boolean add(int number, Piece piece) {
        if (number < 0 || number >= pieces.length || piece.length() != length(number)) {
            return false;
        }
        if (pieces[number] == null) {
            pieces[number] = piece;
        }
        return true;
    }

    /** How long a chunk has to be. */
    int length(int number) {
        return (int) Math.min(chunkBytes, size - (long) number * chunkBytes);
    }

    /** Whether all chunks are there, and are those that their writer wrote. */
    boolean isSealedBy(int checksum) {
        return isWhole()
                && SnapshotStoreLogEntry.checksum(chunks().stream()
                                .map(ChunkedSnapshotObject::there)
                                .toList())
                        == checksum;
    }

    private static Piece there(@Nullable Piece piece) {
        if (piece == null) {
            throw new IllegalStateException("a chunk of a whole object is missing");
        }
        return piece;
    }

    /**
     * Copies a part of a whole object, which lies within it.
     *
     * @return the offset of the first chunk that is not as it was written, or -1
     */
    long read(long offset, byte[] into) {
        int done = 0;
        while (done < into.length) {
            int number = (int) ((offset + done) / chunkBytes);
            var piece = there(pieces[number]);
            if (piece.isDamaged()) {
                return (long) number * chunkBytes;
            }
            int skip = (int) (offset + done - (long) number * chunkBytes);
            int take = Math.min(into.length - done, piece.length() - skip);
            System.arraycopy(piece.array(), piece.from() + skip, into, done, take);
            done += take;
        }
        return -1;
    }
}
