package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.nio.charset.StandardCharsets;

/**
 * Tracks how far a file on disk lags behind the {@link Journal}, and brings it up to date. The file may not exist on
 * disk yet.
 */
final class WriteBack {
    private final Storage files;
    private final String name;
    private final byte[] nameBytes;
    private final PendingWrites pending = new PendingWrites();
    private boolean isOnDisk;

    /**
     * The oldest frame whose effect on the file, a write or its creation, is not yet covered by an fsync of the file.
     */
    private long unsyncedSequence;

    private WriteBack(Storage files, String name, boolean isOnDisk, long unsyncedSequence) {
        this.files = files;
        this.name = name;
        this.nameBytes = name.getBytes(StandardCharsets.UTF_8);
        this.isOnDisk = isOnDisk;
        this.unsyncedSequence = unsyncedSequence;
    }

    static WriteBack onDisk(Storage files, String name) {
        return new WriteBack(files, name, true, Long.MAX_VALUE);
    }

    /** Returns the state of a file that the frame {@code sequence} creates in the journal only. */
    static WriteBack inJournal(Storage files, String name, long sequence) {
        return new WriteBack(files, name, false, sequence);
    }

    String name() {
        return name;
    }

    /** Returns the name as each write in the journal carries it. The array must not be changed. */
    byte[] nameBytes() {
        return nameBytes;
    }

    boolean isOnDisk() {
        return isOnDisk;
    }

    void add(PendingWrites.Extent write) {
        pending.add(write);
    }

    /** Returns whether the file's durability depends on any frame up to {@code sequence}. */
    boolean needs(long sequence) {
        return Math.min(unsyncedSequence, pending.firstSequence()) <= sequence;
    }

    /** Brings the file on the disk up to date. */
    void catchUp() {
        if (!isOnDisk || !pending.isEmpty()) {
            unsyncedSequence = Math.min(unsyncedSequence, pending.firstSequence());
            try (var file = files.open(name)) {
                isOnDisk = true;
                pending.moveTo(file);
            }
        }
    }

    /** Makes the content durable without the journal. The caller must also sync the folder, for the file's name. */
    Promise<Storage.Synced> checkpoint() {
        catchUp();
        unsyncedSequence = Long.MAX_VALUE;
        var file = files.open(name);
        return file.sync().then(outcome -> {
            file.close();
            return Promise.of(outcome);
        });
    }
}
