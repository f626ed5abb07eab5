package dev.gyre.stream.checkpoint;

import static dev.gyre.stream.async.Promises.after;
import static dev.gyre.stream.async.Promises.all;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.rows.DatabaseImage.StoredFile;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The deletion of the files of databases that no retained snapshot needs. The job's log does not list these files, since
 * there may be thousands. The leader therefore reads their names from the retained parts, and deletes those that only retired parts had.
 * Listing a bucket is expensive, so that is done only if there may be files that the leader has not seen, and now and then.
 * A file that is newer than the last committed snapshot is spared, because a part may be about to refer to it.
 *
 * <p>All methods must be called on the node's thread.
 */
final class FileSweeper {
    private static final Logger log = LoggerFactory.getLogger(FileSweeper.class);

    /** Bounds the life of a file whose upload has ended long after its snapshot was aborted. */
    private static final int SWEEPS_PER_LISTING = 600;

    private final ControlState state;

    /** By the object of a retained part, the objects of its files. */
    private final TreeMap<String, List<String>> filesByPart = new TreeMap<>();

    /** The snapshot whose commit makes the files of all failed ones obsolete, until they have been looked for. */
    private long listsAt = Long.MAX_VALUE;

    private int sweepsUntilListing;
    private boolean isDue;
    private boolean isSweeping;

    FileSweeper(ControlState state) {
        this.state = state;
    }

    /** Notes that objects have become garbage, which may be the last to have needed some files. */
    void retired(List<String> objects) {
        isDue |= objects.stream().anyMatch(ClusterIdentity::mayHaveFiles);
        if (!objects.stream().filter(ClusterIdentity::mayHaveFiles).allMatch(filesByPart::containsKey)) {
            sweepsUntilListing = 0;
        }
    }

    /** Notes that a snapshot or a generation has failed, and may have left files that no part lists. */
    void disturbed() {
        if (state.lastCommitted().filter(last -> last.snapshot() >= listsAt).isPresent()) {
            sweepsUntilListing = 0;
        }
        listsAt = state.nextSnapshot();
    }

    /** Sweeps the store of the last snapshot if that is due. After a failure, it stays due. */
    void sweepIfDue(SnapshotStore store) {
        var last = state.lastCommitted();
        var cluster = state.cluster();
        if (!isDue || isSweeping || last.isEmpty() || cluster.isEmpty()) {
            return;
        }
        isDue = false;
        isSweeping = true;
        if (last.get().snapshot() >= listsAt) {
            listsAt = Long.MAX_VALUE;
            sweepsUntilListing = 0;
        }
        boolean lists = sweepsUntilListing == 0;
        sweepsUntilListing = lists ? SWEEPS_PER_LISTING : sweepsUntilListing - 1;
        var known = new TreeSet<String>();
        filesByPart.values().forEach(known::addAll);
        after(neededFiles(store), needed -> {
                    Predicate<String> isObsolete = name -> !needed.contains(name)
                            && cluster.get()
                                    .snapshotOfFile(name, store instanceof BucketSnapshots)
                                    .filter(snapshot -> snapshot < last.get().snapshot())
                                    .isPresent();
                    if (store instanceof BucketSnapshots bucket) {
                        return lists ? bucket.sweep(isObsolete) : delete(store, known, isObsolete);
                    }
                    return after(store.list(), names -> delete(store, names, isObsolete));
                })
                .whenDone(swept -> {
                    isSweeping = false;
                    Outcomes.error(swept).ifPresentOrElse(this::failed, () -> sweepIfDue(store));
                });
    }

    private void failed(RpcError error) {
        sweepsUntilListing = 0;
        isDue = true;
        log.warn("obsolete files of state on disk remain until the next snapshot: {}", error.text());
    }

    private Promise<Set<String>> neededFiles(SnapshotStore store) {
        var parts = state.committed().stream()
                .flatMap(snapshot -> snapshot.parts().stream())
                .filter(part -> ClusterIdentity.mayHaveFiles(part.object()))
                .map(part -> new SnapshotStore.Stored(part.object(), part.bytes()))
                .toList();
        filesByPart
                .keySet()
                .retainAll(parts.stream().map(SnapshotStore.Stored::name).toList());
        return all(parts.stream().map(part -> filesOf(part, store)).toList())
                .map(lists -> lists.stream().flatMap(List::stream).collect(Collectors.toCollection(TreeSet::new)));
    }

    private Promise<List<String>> filesOf(SnapshotStore.Stored part, SnapshotStore store) {
        var known = filesByPart.get(part.name());
        if (known != null) {
            return Promise.of(new Outcome.Ok<>(known));
        }
        return SnapshotPart.open(store, part).map(opened -> {
            var files = opened.image().stream()
                    .flatMap(image -> image.files().stream())
                    .map(StoredFile::object)
                    .toList();
            filesByPart.put(part.name(), files);
            return files;
        });
    }

    private static Promise<List<String>> delete(
            SnapshotStore store, Collection<String> names, Predicate<String> isObsolete) {
        var deletions = new TaskLimit(1); // leaves the other connections to the next snapshot
        return all(names.stream()
                .filter(isObsolete)
                .map(name -> deletions.run(() -> store.delete(name)).map(SnapshotStore.Deleted::name))
                .toList());
    }
}
