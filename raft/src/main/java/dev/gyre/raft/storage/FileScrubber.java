package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.storage.LogRecovery.Segment;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the files of a log through while its node runs, one at a time, beside the node's thread: segments that are not written any more, and the latest snapshot. A start would find the same damage, but
 * by then the disk of another node may have lost the same.
 */
final class FileScrubber {
    private final Storage storage;
    /** What is wrong, by the name of the file. */
    private final TreeMap<String, String> damages = new TreeMap<>();

    private String last = "";

    /** Finds out what is wrong with a file; nothing if it is whole. */
    @FunctionalInterface
    private interface Check {
        Optional<String> run(StorageFile file);
    }

    FileScrubber(Storage storage) {
        this.storage = storage;
    }

    /**
     * Reads the next file.
     *
     * @param segments all, in order
     * @param snapshot the latest one
     * @return how many bytes it has; 0 if there is none
     */
    Promise<Long> next(List<Segment> segments, Snapshot snapshot) {
        var checks = checks(segments, snapshot);
        damages.keySet().retainAll(checks.keySet());
        if (checks.isEmpty()) {
            return Promise.of(new Outcome.Ok<>(0L));
        }
        var next = checks.higherEntry(last) == null ? checks.firstEntry() : checks.higherEntry(last);
        last = next.getKey();
        if (!storage.list().contains(last)) {
            damages.put(last, "it is missing");
            return Promise.of(new Outcome.Ok<>(0L));
        }
        var name = last;
        var open = storage.open(name);
        return BackgroundFileWork.on(open, "reading " + name, file -> attempt(next.getValue(), file))
                .map(damage -> {
                    long bytes = open.size();
                    open.close();
                    damages.remove(name);
                    damage.ifPresent(what -> damages.put(name, what));
                    return bytes;
                });
    }

    /** A disk that cannot read a file has lost it, as one that reads something else. */
    private static Optional<String> attempt(Check check, StorageFile file) {
        try {
            return check.run(file);
        } catch (StorageException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        }
    }

    /** What is damaged of what is in use, each with its file. */
    List<String> damages(List<Segment> segments, Snapshot snapshot) {
        if (damages.isEmpty()) {
            return List.of();
        }
        damages.keySet().retainAll(checks(segments, snapshot).keySet());
        return damages.entrySet().stream()
                .map(damage -> "file " + storage.describe(damage.getKey()) + ": " + damage.getValue())
                .toList();
    }

    private static NavigableMap<String, Check> checks(List<Segment> segments, Snapshot snapshot) {
        var checks = new TreeMap<String, Check>();
        for (int i = 0; i + 1 < segments.size(); i++) {
            long first = segments.get(i).first();
            long next = segments.get(i + 1).first();
            checks.put(segments.get(i).name(), file -> checkSegment(file, first, next));
        }
        if (snapshot.last().index() > 0) {
            checks.put(
                    SnapshotFiles.nameOf(snapshot),
                    file -> SnapshotFiles.isContent(new SnapshotInput(file).finish(), snapshot)
                            ? Optional.empty()
                            : Optional.of("the snapshot is not what was written"));
        }
        return checks;
    }

    /** @param next the first batch of the segment behind it */
    private static Optional<String> checkSegment(StorageFile file, long first, long next) {
        var header = SegmentHeader.of(ReadAndSyncHelpers.read(file, 0, SegmentHeader.MAX_BYTES));
        if (header.isEmpty()) {
            return Optional.of("its header is damaged");
        }
        long at = header.get().end();
        for (long batch = first; batch < next; batch++) {
            var bytes = ReadAndSyncHelpers.read(file, at, Frame.HEADER_BYTES);
            boolean isNext = Frame.hasHeaderAt(bytes, 0) && Frame.sequenceAt(bytes, 0) == batch;
            int size = isNext ? Frame.HEADER_BYTES + Frame.lengthAt(bytes, 0) : 0;
            if (!isNext
                    || size > file.size() - at
                    || Frame.at(ReadAndSyncHelpers.read(file, at, size), 0).isEmpty()) {
                return Optional.of("batch " + batch + " is damaged, at offset " + at);
            }
            at += size;
        }
        return Optional.empty();
    }
}
