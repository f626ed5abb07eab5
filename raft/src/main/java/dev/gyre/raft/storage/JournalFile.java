package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;

/** One file of the journal, named after its first frame. */
final class JournalFile implements JournalOnlyWrites.Source {
    private static final String PREFIX = "raft-journal-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{19}");

    private static final String SPARE_PREFIX = PREFIX + "spare-";
    private static final Pattern SPARE_NAME = Pattern.compile(SPARE_PREFIX + "[0-9]{19}");

    /** Zeros are written ahead, as many as there are bytes already: a sync of bytes in their place waits for the disk alone, and not for the file system's own log. */
    private static final int ZEROS_MIN_BYTES = 4 << 10;

    private static final int ZEROS_MAX_BYTES = 256 << 10;

    /** For larger frames the zeros would cost more than they save. */
    private static final int SMALL_FRAME_BYTES = 32 << 10;

    private final String name;
    private final StorageFile file;
    private long position;
    private long lastSequence;

    /** Begins one, in the place of a spare if there is one. */
    JournalFile(Storage files, long firstSequence, SpareFiles spares) {
        name = PREFIX + "%019d".formatted(firstSequence);
        spares.use(name);
        file = files.open(name);
    }

    /** Those that there are, in order. */
    static List<String> list(Storage files) {
        return files.list().stream().filter(NAME.asMatchPredicate()).toList();
    }

    /** Those that were kept to be written on again. */
    static List<String> spares(Storage files) {
        return files.list().stream().filter(SPARE_NAME.asMatchPredicate()).toList();
    }

    /** The number of the first frame of one, by its name. */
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

    /** The number of its last frame. */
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
            file.write(position, ByteBuffer.allocate(Math.clamp(position, ZEROS_MIN_BYTES, ZEROS_MAX_BYTES)));
        }
    }
}
