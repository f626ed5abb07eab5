package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of one group within the node's folder, with the files of its log going through the {@link Journal}. The
 * group's prefix is added to every name and hidden from listings, but an open file reports its full name for error
 * messages.
 */
record JournaledStorage(Journal journal, Storage all, String prefix, FileActivity activity) implements Storage {
    private static final String FIRST_SEGMENT = SegmentScanner.nameOf(1);

    /**
     * Returns whether a log's files are journaled. Such files must not be reused, because recovery would replay their
     * old writes.
     */
    static boolean isShared(Storage files) {
        return files instanceof JournaledStorage(var journal, var all, var prefix, var activity) && journal.isEnabled();
    }

    /** Calls {@link Journal#shrink} if the log has a journal. */
    static void shrinkJournal(Storage files, long freeBytes) {
        if (files instanceof JournaledStorage(var journal, var all, var prefix, var activity)) {
            journal.shrink(freeBytes);
        }
    }

    /** Returns whether a file exists only in the journal, so that deleting it is cheap whatever its size. */
    static boolean isInJournalOnly(Storage files, String name) {
        return files instanceof JournaledStorage(var journal, var all, var prefix, var activity)
                && journal.isJournalOnly(prefix + name);
    }

    /** Returns whether a file exists. This is cheaper than {@link #list}, which merges two listings. */
    static boolean exists(Storage files, String name) {
        return files instanceof JournaledStorage(var journal, var all, var prefix, var activity)
                ? journal.isJournalOnly(prefix + name) || Collections.binarySearch(all.list(), prefix + name) >= 0
                : files.list().contains(name);
    }

    @Override
    public List<String> list() {
        var names = all.list();
        int place = Collections.binarySearch(names, prefix);
        var onDisk = names.subList(place < 0 ? -place - 1 : place, names.size()).stream()
                .takeWhile(name -> name.startsWith(prefix));
        return Stream.concat(onDisk, journal.journalOnlyFiles(prefix))
                .map(name -> name.substring(prefix.length()))
                .sorted()
                .toList();
    }

    @Override
    public StorageFile open(String name) {
        return activity.track(openUntracked(name));
    }

    private StorageFile openUntracked(String name) {
        boolean isPledge =
                name.equals(DurabilityPledgeFile.NAME); // a missing pledge proves nothing, so it needs no first fsync
        boolean isSegment = SegmentScanner.isSegment(name);
        boolean isNew = journal.isEnabled() && !exists(this, name);
        // A deleted log restarts with the name of its first segment. That file is created on disk, so that it cannot be
        // confused with what remains of the old one.
        if (isNew && (SnapshotFiles.isSnapshot(name) || (isSegment && !name.equals(FIRST_SEGMENT)))) {
            return new JournaledFile(journal, journal.create(prefix + name));
        }
        var file = journal.openOnDisk(prefix + name);
        return isPledge || isSegment
                ? new JournaledFile(journal, prefix + name, file, isNew || (isPledge && journal.isEnabled()))
                : file;
    }

    /** Renames a file without writing it back, because a journaled file is renamed only in order to be deleted. */
    @Override
    public void rename(String from, String to) {
        all.rename(prefix + from, prefix + to);
        journal.forget(prefix + from);
        journal.forget(prefix + to);
    }

    @Override
    public void delete(String name) {
        if (!journal.isJournalOnly(prefix + name)) {
            all.delete(prefix + name);
        }
        journal.forget(prefix + name);
    }

    /** Excludes the space that the files will take when the journal writes them back. */
    @Override
    public long freeBytes() {
        return Math.max(0, all.freeBytes() - journal.heldBytes());
    }

    @Override
    public long totalBytes() {
        return all.totalBytes();
    }

    @Override
    public String describe(String name) {
        return all.describe(prefix + name);
    }

    /** Syncs the folder. A file that exists only in the journal needs no such sync. */
    @Override
    public Promise<Synced> sync() {
        return activity.track(all.sync());
    }
}
