package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Internal: the logs in a node's folder, for listing and deleting them.
 *
 * <p>A log consists of several files and of writes in the {@link Journal}, and a part of these would look like a damaged
 * log, or like an older one. So a deletion first makes a <em>marker</em> durable, an empty file that declares all other
 * files of the log void. The marker is removed last. A log with a marker must not be opened until its deletion has been
 * repeated.
 *
 * <p>The promises never fail. As with a failed fsync of a log, an error is thrown on the node's thread instead.
 *
 * @hidden
 */
@Internal
public final class StoredLogs {
    /** The file of a group's problems with results. It is deleted with the log, but is no sign of one. */
    public static final String FINDINGS = "raft-findings";

    /** The next version of that file, while it is being written. */
    public static final String NEW_FINDINGS = FINDINGS + "-new";

    /** The files with the checksums of a member's replies, which are deleted with the log too. */
    public static final List<String> REPLIES = List.of("raft-replies-a", "raft-replies-b");

    /** The file that identifies the process which has last served, and is deleted with the log too. */
    public static final String RUN = "raft-run";

    private static final String MARKER = "raft-deleted";

    /** Freeing space takes up to a second per gigabyte, so a larger file is first truncated in the background. */
    private static final long LARGE_BYTES = 16 << 20;

    private final Storage files;
    private final Journal journal;

    /**
     * Creates the view of a folder.
     *
     * @param files the node's storage, as it was given to {@code journal}
     */
    public StoredLogs(Storage files, Journal journal) {
        this.files = files;
        this.journal = journal;
    }

    /** Returns the groups that have files of a log and no marker, in ascending order. */
    public List<String> groups() {
        var groups = new ArrayList<>(groupsWith(LogFileNames::isOfLog));
        groups.removeAll(unfinishedDeletions());
        return List.copyOf(groups);
    }

    /** Returns the groups that have a marker, in ascending order. */
    public List<String> unfinishedDeletions() {
        return groupsWith(MARKER::equals);
    }

    private List<String> groupsWith(Predicate<String> isWanted) {
        return files.list().stream()
                .map(name -> name.split("\\.", 2))
                .filter(parts -> parts.length == 2 && isWanted.test(parts[1]))
                .map(parts -> parts[0])
                .distinct()
                .sorted()
                .toList();
    }

    /** Makes the files of a closed log complete without the journal, so that the log can be opened again. */
    public Promise<Storage.Synced> detach(String group) {
        return checked("stopping the group \"" + group + "\"", journal.evict(group));
    }

    /** Deletes a log, which must be closed and idle. The result is whether it had any files. */
    public Promise<Boolean> delete(String group) {
        var what = "deleting the group \"" + group + "\"";
        var own = journal.of(group);
        return checked(what, journal.recovered()).then(recovered -> {
            var names = own.list().stream()
                    .filter(name -> LogFileNames.isOfLog(name)
                            || name.equals(FINDINGS)
                            || name.equals(NEW_FINDINGS)
                            || name.equals(RUN)
                            || REPLIES.contains(name))
                    .toList();
            if (names.isEmpty() && !own.list().contains(MARKER)) {
                return Promise.of(new Outcome.Ok<>(false));
            }
            own.open(MARKER).close();
            List<Supplier<Promise<Storage.Synced>>> steps = List.of(
                    () -> Syncs.all(
                            names.stream().map(name -> delete(group, name)).toList()),
                    () -> journal.evict(group), // it ends with an fsync of the folder
                    () -> {
                        own.delete(MARKER);
                        return files.sync();
                    });
            var done = checked(what, files.sync());
            for (var step : steps) {
                done = Syncs.then(done, () -> checked(what, step.get()));
            }
            return done.map(synced -> true);
        });
    }

    private Promise<Storage.Synced> delete(String group, String file) {
        var name = group + "." + file;
        boolean isOnDisk = !journal.isJournalOnly(name);
        journal.forget(name);
        var deleted = Promise.of(new Outcome.Ok<>(new Storage.Synced()));
        if (!isOnDisk) {
            return deleted;
        }
        var open = files.open(name);
        var emptied = open.size() <= LARGE_BYTES
                ? deleted
                : BackgroundFileWork.on(open, "deleting " + name, large -> {
                    large.truncate(0);
                    return new Storage.Synced();
                });
        return emptied.map(synced -> {
            open.close();
            files.delete(name);
            return synced;
        });
    }

    private static Promise<Storage.Synced> checked(String what, Promise<Storage.Synced> sync) {
        return sync.then(outcome -> switch (outcome) {
            case Outcome.Ok<Storage.Synced> synced -> Promise.of(synced);
            case Outcome.Failed<Storage.Synced>(var error) -> throw BackgroundFileWork.diskFailure(what, error);
            case Outcome.Unknown<Storage.Synced>(var error) -> throw BackgroundFileWork.diskFailure(what, error);
        });
    }
}
