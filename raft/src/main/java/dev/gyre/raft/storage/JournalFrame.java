package dev.gyre.raft.storage;

import dev.gyre.core.StorageException;
import java.nio.ByteBuffer;

/**
 * What the journal writes at a time, as the payload of a {@link Frame}: the version of the format, the number of the last frame that was synced by then, and changes of files. A write has the name, the position, and the bytes. Small
 * enough that a changed bit can be put right.
 */
final class JournalFrame {
    /** Version 1 has writes only. Up to version 2 a volume has nothing but zeros behind its frames. */
    private static final int VERSION = 3;

    /** In place of the position of a write, which has no bytes then. */
    private static final long CREATED = -1;

    private static final long DELETED = -2;

    /** Tells it from the batches of logs, which are frames too, and stand in its payload. With the version in the last byte. */
    private static final int MAGIC = 0x47794A00;

    /** A write of more is several. */
    static final int PIECE_BYTES = 256 << 10;

    private static final int FRAME_BYTES = 768 << 10;

    static final int EMPTY_BYTES = Frame.HEADER_BYTES + Integer.BYTES + Long.BYTES;

    private final ByteSink bytes = new ByteSink();

    /** Is told what a frame has. */
    interface Visitor {
        /** A file was made, in the journal alone. */
        void created(String name);

        /** Bytes were written to a file; they stand at an offset of the payload. */
        void written(String name, long position, int offset, int length);

        /** A file was deleted that never was on the disk. */
        void deleted(String name);
    }

    JournalFrame() {
        clear();
    }

    /** Makes it an empty one, which keeps the memory. */
    void clear() {
        bytes.clear();
        bytes.next(EMPTY_BYTES);
    }

    /** Whether so many bytes may be added. */
    boolean hasRoom(int length) {
        return bytes.size() + length <= FRAME_BYTES;
    }

    boolean isEmpty() {
        return bytes.size() == EMPTY_BYTES;
    }

    /** Adds a write; returns the offset of its bytes in the whole frame. */
    int addWrite(String name, long position, ByteBuffer written) {
        add(name, position, written.remaining());
        int offset = bytes.size();
        bytes.putAll(written);
        return offset;
    }

    void addCreation(String name) {
        add(name, CREATED, 0);
    }

    void addDeletion(String name) {
        add(name, DELETED, 0);
    }

    private void add(String name, long position, int length) {
        bytes.putText(name);
        bytes.putLong(position);
        bytes.putInt(length);
    }

    /** The whole frame. */
    ByteBuffer sealed(long sequence, long syncedSequence) {
        var frame = bytes.view();
        frame.putInt(Frame.HEADER_BYTES, MAGIC | VERSION);
        frame.putLong(Frame.HEADER_BYTES + Integer.BYTES, syncedSequence);
        Frame.seal(frame, sequence);
        return frame;
    }

    /** Whether a frame is one of the journal. */
    static boolean isOne(Frame frame) {
        return frame.payload().remaining() > Integer.BYTES && (frame.payload().getInt(0) & -0x100) == MAGIC;
    }

    /**
     * Tells what a frame has.
     *
     * @return the number of the last frame that was synced before it
     * @throws StorageException when a newer program has written it
     */
    static long read(Frame frame, String volume, Visitor visitor) {
        var from = frame.payload().duplicate();
        int version = from.getInt() & ~MAGIC;
        if (version < 1 || version > VERSION) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    "file " + volume + " has version " + version + ", and this program knows those up to " + VERSION
                            + ": use the program that wrote it. Nothing was changed");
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
