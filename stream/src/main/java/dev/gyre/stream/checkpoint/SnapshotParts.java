package dev.gyre.stream.checkpoint;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.snapshot.SnapshotStore.Stored;
import dev.gyre.stream.snapshot.SnapshotStore.Writing;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The life cycle of one worker's snapshot parts in the store that all workers share. Parts are uploaded while they are
 * being written, and withdrawn if their snapshot is aborted. Otherwise they pass to the {@link FileCatalogue}.
 */
public final class SnapshotParts {
    private static final Logger log = SafeLogger.of(SnapshotParts.class);

    /** The most bytes in flight to the store: enough to keep a disk busy, and small compared to a large state. */
    private static final long MAX_BYTES_IN_FLIGHT = 16 << 20;

    private final SnapshotStore store;

    private final DamagedObjects damaged = new DamagedObjects();

    /** By snapshot, this worker's uploads whose snapshot is neither committed nor aborted. */
    private final TreeMap<Long, Upload> uploads = new TreeMap<>();

    private long bytesInFlight;

    /**
     * The upload of one part. It has a {@code writing} once bytes are streamed, and a {@code stored} once it is
     * finished.
     */
    private static final class Upload {
        private final String object;
        private @Nullable Writing writing;
        private @Nullable Promise<Stored> stored;

        Upload(String object) {
            this.object = object;
        }
    }

    public SnapshotParts(SnapshotStore store) {
        this.store = store;
    }

    public DamagedObjects damaged() {
        return damaged;
    }

    public SnapshotStore store() {
        return store;
    }

    /**
     * Returns the store that holds the snapshot to restore: the savepoint's folder, until the job has its own snapshot.
     */
    public SnapshotStore storeToRestoreFrom(ControlState state, NodeContext<?, ?> node) {
        return state.savepoint()
                .filter(first -> !SnapshotLocation.isUrl(first.folder()))
                .<SnapshotStore>map(first -> new SavepointLocation(Path.of(first.folder())).store(node::background))
                .orElse(store);
    }

    /**
     * Uploads the next bytes of an unfinished part.
     *
     * @param onRoom is run whenever a slice has been written
     */
    public void write(long snapshot, String object, List<ByteBuffer> slices, Runnable onRoom) {
        var upload = uploads.computeIfAbsent(snapshot, begun -> new Upload(object));
        var writing = upload.writing == null ? store.write(upload.object) : upload.writing;
        upload.writing = writing;
        for (var slice : slices) {
            int length = slice.remaining();
            bytesInFlight += length;
            writing.write(slice).whenDone(written -> {
                bytesInFlight -= length;
                onRoom.run();
            });
        }
    }

    /** Returns whether so many bytes are in flight that the worker should pause writing. */
    public boolean isBehind() {
        return bytesInFlight >= MAX_BYTES_IN_FLIGHT;
    }

    /** Uploads the last bytes of a part, which are all of a small one. */
    public Promise<Stored> finish(long snapshot, String object, List<ByteBuffer> rest) {
        var upload = uploads.computeIfAbsent(snapshot, begun -> new Upload(object));
        var writing = upload.writing;
        if (writing != null) {
            rest.forEach(writing::write);
        }
        var stored = writing == null ? store.put(object, rest) : writing.finish();
        upload.stored = stored;
        return stored;
    }

    /** Ends the uploads that a decision concerns. */
    public void apply(Decision decision, ControlState state) {
        if (decision instanceof Decision.SnapshotAborted(var generation, var snapshot, var reason)) {
            discard(snapshot);

        } else if (decision instanceof Decision.SnapshotCommitted(var committed)) {
            uploads.remove(committed.snapshot());
            discardBefore(committed.snapshot(), state);
        }
    }

    /**
     * Discards the earlier parts for which this node has seen neither a commit nor an abort, unless a retained snapshot
     * needs them: a node that has installed a Raft snapshot may have missed their commit.
     */
    private void discardBefore(long snapshot, ControlState state) {
        var earlier = uploads.headMap(snapshot);
        earlier.values()
                .removeIf(upload -> state.committed().stream()
                        .anyMatch(kept -> kept.objects().contains(upload.object)));
        List.copyOf(earlier.keySet()).forEach(this::discard);
    }

    /** Discards this worker's part of a snapshot that will not be committed, to free the space for the next. */
    private void discard(long snapshot) {
        var upload = uploads.remove(snapshot);
        if (upload != null && upload.stored != null) {
            upload.stored.whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    store.deleteAborted(upload.object)
                            .whenDone(deleted -> log.debug("deletion of {}: {}", upload.object, deleted));
                }
            });
        } else if (upload != null && upload.writing != null) {
            upload.writing.giveUp();
        }
    }

    /**
     * Passes a report on to {@code onVerified}. A report of a stored part is replaced by one of a failed snapshot if
     * this node cannot find the part's objects.
     */
    public void verify(Report report, Consumer<Report> onVerified) {
        if (!(report instanceof Report.SnapshotTaken(var generation, var snapshot, var part))) {
            onVerified.accept(report);
            return;
        }
        Promise.all(part.objects().stream().map(store::find).toList())
                .whenDone(found -> onVerified.accept(Outcomes.errors(found.orThrow()).stream()
                        .findFirst()
                        .<Report>map(why -> new Report.SnapshotFailed(generation, snapshot, why.text()))
                        .orElse(report)));
    }
}
