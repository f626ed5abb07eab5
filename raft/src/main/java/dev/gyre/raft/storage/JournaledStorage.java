package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of one group, in the folder of all: their names there begin with a prefix, which is not shown here. An open file still tells its whole name, for messages. Those of the group's log are the
 * journal's.
 */
record JournaledStorage(Journal journal, Storage all, String prefix) implements Storage {
    private static final String FIRST_SEGMENT = SegmentScanner.nameOf(1);

    /** Whether a log's files are the journal's by now: these may not be written on again, since the journal puts back what each place got first. */
    static boolean isShared(Storage files) {
        return files instanceof JournaledStorage(var journal, var all, var prefix) && journal.isOn();
    }

    /** Whether only the journal has a file: to delete it then costs nothing, whatever its size. */
    static boolean isInJournalOnly(Storage files, String name) {
        return files instanceof JournaledStorage(var journal, var all, var prefix) && journal.hasAlone(prefix + name);
    }

    /** Whether there is a file of this name. Cheaper than a list, which has to be put together from those of all groups. */
    static boolean exists(Storage files, String name) {
        return files instanceof JournaledStorage(var journal, var all, var prefix)
                ? journal.hasAlone(prefix + name) || Collections.binarySearch(all.list(), prefix + name) >= 0
                : files.list().contains(name);
    }

    @Override
    public List<String> list() {
        var names = all.list();
        int place = Collections.binarySearch(names, prefix);
        var onDisk = names.subList(place < 0 ? -place - 1 : place, names.size()).stream()
                .takeWhile(name -> name.startsWith(prefix));
        return Stream.concat(onDisk, journal.filesAlone(prefix))
                .map(name -> name.substring(prefix.length()))
                .sorted()
                .toList();
    }

    @Override
    public StorageFile open(String name) {
        boolean isPledge = name.equals(DurabilityPledgeFile.NAME); // nobody relies on what it has not told yet
        boolean isSegment = SegmentScanner.isSegment(name);
        boolean isNew = journal.isOn() && !exists(this, name);
        // A log that was deleted begins anew under the name of its first segment: that one must not find what is left
        // of the old one.
        if (isNew && (SnapshotFiles.isSnapshot(name) || (isSegment && !name.equals(FIRST_SEGMENT)))) {
            return new JournaledFile(journal, journal.create(prefix + name));
        }
        var file = journal.openOnDisk(prefix + name);
        return isPledge || isSegment
                ? new JournaledFile(journal, prefix + name, file, isNew || (isPledge && journal.isOn()))
                : file;
    }

    /** A file of the journal is renamed only to be deleted, so it does not get what it lacks. */
    @Override
    public void rename(String from, String to) {
        all.rename(prefix + from, prefix + to);
        journal.forget(prefix + from);
        journal.forget(prefix + to);
    }

    @Override
    public void delete(String name) {
        if (!journal.hasAlone(prefix + name)) {
            all.delete(prefix + name);
        }
        journal.forget(prefix + name);
    }

    @Override
    public String describe(String name) {
        return all.describe(prefix + name);
    }

    /** The name of a file that only the journal has is durable with its content. */
    @Override
    public Promise<Synced> sync() {
        return all.sync();
    }
}
