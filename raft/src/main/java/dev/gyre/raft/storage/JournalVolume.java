package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** One volume of the journal: a file that is named after the sequence number of its first frame. */
final class JournalVolume implements PendingWrites.Source {
    private static final String PREFIX = "raft-journal-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{19}");

    private static final String SPARE_PREFIX = PREFIX + "spare-";
    private static final Pattern SPARE_NAME = Pattern.compile(SPARE_PREFIX + "[0-9]{19}");

    /**
     * The least space that is preallocated with zeros; the amount grows with the file. An fsync of overwritten bytes is
     * faster, because it need not wait for the file system's own journal.
     */
    private static final int ZEROS_MIN_BYTES = 4 << 10;

    /** The most space that is preallocated at a time. */
    private static final byte[] ZEROS = new byte[256 << 10];

    /** After a larger frame, preallocation would cost more than it saves. */
    private static final int SMALL_FRAME_BYTES = 32 << 10;

    private final String name;
    private final StorageFile file;
    private long position;
    private long lastSequence;

    /** Starts a volume, reusing a spare file if there is one. */
    JournalVolume(Storage files, long firstSequence, SpareFiles spares) {
        name = PREFIX + String.format(Locale.ROOT, "%019d", firstSequence);
        spares.use(name);
        file = files.open(name);
    }

    /** Returns the names of the volumes, oldest first. */
    static List<String> list(Storage files) {
        return files.list().stream().filter(NAME.asMatchPredicate()).toList();
    }

    /** Returns the names of the released volumes that were kept for reuse. */
    static List<String> spares(Storage files) {
        return files.list().stream().filter(SPARE_NAME.asMatchPredicate()).toList();
    }

    /** Returns the sequence number of the first frame of the volume with this name. */
    static long firstOf(String name) {
        return Long.parseLong(name.substring(PREFIX.length()));
    }

    String name() {
        return name;
    }

    String spareName() {
        return SPARE_PREFIX + name.substring(PREFIX.length());
    }

    StorageFile file() {
        return file;
    }

    /** Returns the sequence number of the last frame. */
    long lastSequence() {
        return lastSequence;
    }

    long sizeBytes() {
        return position;
    }

    @Override
    public void read(long offset, ByteBuffer into) {
        file.read(offset, into);
    }

    void append(ByteBuffer frame, long sequence) {
        lastSequence = sequence;
        int length = frame.remaining();
        file.write(position, frame);
        position += length;
        if (file.size() == position && length <= SMALL_FRAME_BYTES) {
            file.write(position, ByteBuffer.wrap(ZEROS, 0, Math.clamp(position, ZEROS_MIN_BYTES, ZEROS.length)));
        }
    }
}
