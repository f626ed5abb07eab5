package dev.gyre.raft.storage;

import dev.gyre.core.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * One write to the journal, stored as the payload of a {@link Frame}. It holds the format version, the sequence number
 * of the last frame that was synced before it, and a list of changes, each with a file name, a position and bytes. It
 * is small enough for {@link Frame#corrected} to repair a flipped bit.
 */
final class JournalFrame {
    /**
     * Version 1 has only writes. Version 2 adds creations and deletions. In version 3, old content may follow the
     * frames of a volume.
     */
    private static final int VERSION = 3;

    /** A special position, which marks a change without bytes. */
    private static final long CREATED = -1;

    private static final long DELETED = -2;

    /**
     * Distinguishes a journal frame from the log batches inside it, which are frames too. The last byte holds the
     * version.
     */
    private static final int MAGIC = 0x47794A00;

    /** Larger writes are split into pieces of this size. */
    static final int PIECE_BYTES = 256 << 10;

    private static final int FRAME_BYTES = 768 << 10;

    static final int EMPTY_BYTES = Frame.HEADER_BYTES + Integer.BYTES + Long.BYTES;

    private final ByteSink bytes = new ByteSink();

    /** Receives the changes in a frame. */
    interface Visitor {
        /** Reports that a file was created in the journal only. */
        void created(String name);

        /** Reports a write to a file. Its bytes are at {@code offset} in the payload. */
        void written(String name, long position, int offset, int length);

        /** Reports the deletion of a file that existed only in the journal. */
        void deleted(String name);
    }

    JournalFrame() {
        clear();
    }

    /** Removes all changes, and keeps the memory. */
    void clear() {
        bytes.clear();
        bytes.next(EMPTY_BYTES);
    }

    /** Returns whether a write of {@code length} bytes fits. */
    boolean hasRoom(int length) {
        return bytes.size() + length <= FRAME_BYTES;
    }

    boolean isEmpty() {
        return bytes.size() == EMPTY_BYTES;
    }

    /** Adds a write, and returns the offset of its bytes in the whole frame. */
    int addWrite(byte[] name, long position, ByteBuffer written) {
        add(name, position, written.remaining());
        int offset = bytes.size();
        bytes.putAll(written);
        return offset;
    }

    void addCreation(String name) {
        add(name.getBytes(StandardCharsets.UTF_8), CREATED, 0);
    }

    void addDeletion(String name) {
        add(name.getBytes(StandardCharsets.UTF_8), DELETED, 0);
    }

    private void add(byte[] name, long position, int length) {
        bytes.putBytes(name);
        bytes.putLong(position);
        bytes.putInt(length);
    }

    /** Completes the headers, and returns the whole frame. */
    ByteBuffer sealed(long sequence, long syncedSequence) {
        var frame = bytes.view();
        frame.putInt(Frame.HEADER_BYTES, MAGIC | VERSION);
        frame.putLong(Frame.HEADER_BYTES + Integer.BYTES, syncedSequence);
        Frame.seal(frame, sequence);
        return frame;
    }

    /** Returns whether a frame is a journal frame, rather than a batch of a log. */
    static boolean isJournalFrame(Frame frame) {
        return frame.payload().remaining() > Integer.BYTES && (frame.payload().getInt(0) & -0x100) == MAGIC;
    }

    /**
     * Passes the changes in a frame to the visitor.
     *
     * @return the sequence number of the last frame that was synced before this one
     * @throws StorageException if a later release wrote the frame
     */
    static long read(Frame frame, String volume, Visitor visitor) {
        var from = frame.payload().duplicate();
        int version = from.getInt() & ~MAGIC;
        if (version < 1 || version > VERSION) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    "file " + volume + " has version " + version + ", but this release reads only versions up to "
                            + VERSION + ": use the release that wrote it. Nothing was changed");
        }
        long synced = from.getLong();
        while (from.hasRemaining()) {
            var name = LogRecords.text(from);
            long position = from.getLong();
            int length = from.getInt();
            if (position == CREATED) {
                visitor.created(name);
            } else if (position == DELETED) {
                visitor.deleted(name);
            } else {
                visitor.written(name, position, from.position(), length);
            }
            from.position(from.position() + length);
        }
        return synced;
    }
}
