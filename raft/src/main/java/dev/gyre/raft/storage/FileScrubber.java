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
 * Verifies the checksums of a log's closed segments and latest snapshot in the background, one file at a time. A
 * restart would find the same damage, but by then another node's disk may have lost the same entries.
 */
final class FileScrubber {
    private final Storage storage;
    /** The description of each known damage, by file name. */
    private final TreeMap<String, String> damages = new TreeMap<>();

    private String last = "";

    /** A check of one file, which returns a description of the damage if there is any. */
    @FunctionalInterface
    private interface Check {
        Optional<String> run(StorageFile file);
    }

    FileScrubber(Storage storage) {
        this.storage = storage;
    }

    /**
     * Checks the next file, starting over after the last one.
     *
     * @param segments all segments of the log, in order
     * @param snapshot the latest snapshot
     * @return a promise of the file's size, or of 0 if there is no file to read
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

    /** Runs a check. A read error counts as damage, like a wrong checksum. */
    private static Optional<String> attempt(Check check, StorageFile file) {
        try {
            return check.run(file);
        } catch (StorageException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        }
    }

    /** Returns the known damage in the files that are still in use. */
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
        if (SnapshotFiles.hasFile(snapshot)) {
            checks.put(
                    SnapshotFiles.nameOf(snapshot),
                    file -> SnapshotFiles.matches(new SnapshotInput(file).finish(), snapshot)
                            ? Optional.empty()
                            : Optional.of("the snapshot is not what was written: its size or checksum differs"));
        }
        return checks;
    }

    /** Checks a segment that must contain the batches from {@code first} up to, but not including, {@code next}. */
    private static Optional<String> checkSegment(StorageFile file, long first, long next) {
        var header = SegmentHeader.of(FileReads.read(file, 0, SegmentHeader.MAX_BYTES));
        if (header.isEmpty()) {
            return Optional.of("its header is damaged");
        }
        long at = header.get().end();
        for (long batch = first; batch < next; batch++) {
            var bytes = FileReads.read(file, at, Frame.HEADER_BYTES);
            boolean isNext = Frame.hasHeaderAt(bytes, 0) && Frame.sequenceAt(bytes, 0) == batch;
            int size = isNext ? Frame.HEADER_BYTES + Frame.lengthAt(bytes, 0) : 0;
            if (!isNext
                    || size > file.size() - at
                    || Frame.at(FileReads.read(file, at, size), 0).isEmpty()) {
                return Optional.of("batch " + batch + " is damaged, at offset " + at);
            }
            at += size;
        }
        return Optional.empty();
    }
}
