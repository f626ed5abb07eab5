package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;

/** How far a file on the disk lags behind what the {@link Journal} has for it. It may not even be there yet. */
final class JournalToFileWriteBack {
    private final Storage files;
    private final String name;
    private final JournalOnlyWrites pending = new JournalOnlyWrites();
    private boolean isOnDisk;

    /** The first frame that has made the file, or has a write that it has got, and that no sync of it covers. */
    private long unsyncedSequence;

    private JournalToFileWriteBack(Storage files, String name, boolean isOnDisk, long unsyncedSequence) {
        this.files = files;
        this.name = name;
        this.isOnDisk = isOnDisk;
        this.unsyncedSequence = unsyncedSequence;
    }

    static JournalToFileWriteBack onDisk(Storage files, String name) {
        return new JournalToFileWriteBack(files, name, true, Long.MAX_VALUE);
    }

    /** @param sequence of the frame that makes it */
    static JournalToFileWriteBack inJournal(Storage files, String name, long sequence) {
        return new JournalToFileWriteBack(files, name, false, sequence);
    }

    String name() {
        return name;
    }

    boolean isOnDisk() {
        return isOnDisk;
    }

    void add(JournalOnlyWrites.Extent write) {
        pending.add(write);
    }

    /** Whether a crash would lose something of it if the frames up to this one were gone. */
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

    /** Makes its content durable without the journal. Its name takes a sync of the folder. */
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
