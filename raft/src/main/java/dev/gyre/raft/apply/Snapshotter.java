package dev.gyre.raft.apply;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.health.Watch;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The exchange of snapshots between the state machine and the log's storage.
 *
 * <p>Writing and reading may take long, and run in the background on hosts with threads. One snapshot is written at a
 * time. Of those that arrive meanwhile, only the latest is kept.
 *
 * @param <E> the type of the replicated values
 */
public final class Snapshotter<E> {
    private static final Logger log = SafeLogger.of(Snapshotter.class);

    /** A service that first copies a large state may get a few more requests before it answers. */
    private static final int REQUESTS_BEFORE_WARNING = 4;

    /** The storage for the content of snapshots. */
    public interface Store {
        /** Writes the content of a snapshot; see {@link LogStorage#keep(Snapshot, SnapshotWriter)}. */
        Promise<Snapshot> save(Snapshot metadata, SnapshotWriter content);

        /** Reads the content of a snapshot; see {@link LogStorage#load}. */
        <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader);
    }

    /** A state that has been read, and that the service has yet to receive. */
    @FunctionalInterface
    public interface Delivery {
        /** Sends the state to the service, as that after the entry at {@code index}. */
        void deliver(long index, long term);
    }

    private record Save(Snapshot metadata, SnapshotWriter writer, Promise<Long> released) {
        /** Reports that the writer will not be used again. */
        void release() {
            released.complete(new Outcome.Ok<>(metadata.last().index()));
        }
    }

    private final String label;
    private final EventLoop loop;
    private final Store store;
    private final Watch watch;
    private volatile SnapshotReader<Delivery> reader;
    private boolean readsArrays = true;
    private OwnEntries own = OwnEntries.NONE;
    private @Nullable Save current;
    private @Nullable Save next;

    /** The index of the latest snapshot that the service has provided. */
    private long latestIndex;

    private int unansweredRequests;

    /**
     * @param label the node and the group, for log lines
     * @param events receives restored states as events, unless {@link #restoreBy} is called
     */
    public Snapshotter(String label, EventLoop loop, Store store, Consumer<RaftEvent<E>> events, Watch watch) {
        this.label = label;
        this.loop = loop;
        this.store = store;
        this.watch = watch;
        this.reader = in -> {
            var state = in.readAllBytes();
            return (index, term) -> events.accept(new RaftEvent.RestoreSnapshot<>(index, term, state));
        };
    }

    /** Keeps a further state at the start of each snapshot. */
    public void include(OwnEntries state) {
        own = state;
    }

    public OwnEntries own() {
        return own;
    }

    /**
     * Records that the log needs a snapshot, and returns whether the service should be asked for one. It should not
     * while one is being written.
     *
     * @param logBytes the size of the log since the last snapshot
     */
    public boolean request(long logBytes) {
        if (current != null) {
            return false;
        }
        unansweredRequests++;
        watch.sample(true, false);
        if (unansweredRequests >= REQUESTS_BEFORE_WARNING && Integer.bitCount(unansweredRequests) == 1) {
            log.warn(
                    "{}: {} bytes of log are waiting for a snapshot that has been requested {} times. The log keeps"
                            + " growing on disk and in memory. A service that embeds RaftService must call snapshot"
                            + " on RaftEvent.SnapshotRequested. A Replica or ReplicatedNode does so itself, when it is its turn",
                    label,
                    logBytes,
                    unansweredRequests);
        }
        return true;
    }

    /** Returns whether a snapshot is being written. */
    public boolean isWriting() {
        return current != null;
    }

    /** Records that the service has answered the requests by persisting its state itself. */
    public void answered() {
        watch.sample(current != null, false);
        unansweredRequests = 0;
    }

    /** Returns whether the service has already provided a snapshot that includes the entry at {@code index}. */
    public boolean covers(long index) {
        return index <= latestIndex;
    }

    /** Writes a snapshot after the current one. The promise completes when it has been written or superseded. */
    public Promise<Long> save(Snapshot metadata, SnapshotWriter writer) {
        latestIndex = metadata.last().index();
        var save = new Save(metadata, writer, new Promise<>());
        if (current == null) {
            start(save);
        } else {
            var superseded = next;
            next = save;
            if (superseded != null) {
                superseded.release();
            }
        }
        return save.released;
    }

    private void start(Save save) {
        current = save;
        watch.sample(true, false);
        unansweredRequests = 0;
        store.save(save.metadata, save.writer)
                .whenDone(snapshot -> loop.runVital(() -> {
                    if (snapshot instanceof Outcome.Failed) {
                        // The disk has no room. The log is intact, so a later snapshot may be of the same index.
                        latestIndex = next == null ? 0 : latestIndex;
                    } else {
                        snapshot.orThrow();
                    }
                    finish(save);
                }));
    }

    private void finish(Save save) {
        var waiting = next;
        current = null;
        next = null;
        watch.end();
        if (waiting != null) {
            start(waiting);
        }
        save.release();
    }

    /** Reads all further snapshots with {@code stateReader}, and delivers the results and their indices to {@code consumer}. */
    public <T> void restoreBy(SnapshotReader<T> stateReader, ObjLongConsumer<? super T> consumer) {
        readsArrays = false;
        reader = in -> {
            var state = stateReader.read(in);
            return (index, term) -> loop.signal(() -> consumer.accept(state, index));
        };
    }

    /** Reads a state of the service. Any thread may call this. */
    public Delivery read(InputStream in) throws IOException {
        return reader.read(in);
    }

    /** Starts to read a snapshot. The result is an action that delivers the state to the service. */
    public Promise<Runnable> load(Snapshot snapshot) {
        var last = snapshot.last();
        if (readsArrays && snapshot.sizeBytes() > Integer.MAX_VALUE - 8) {
            throw new InvariantViolation("cannot restore snapshot " + last + ": its " + snapshot.sizeBytes()
                    + " bytes do not fit into an array. Register a streaming reader with RaftService.restoreBy");
        }
        var prefix = own;
        var service = reader;
        return store.<Runnable>load(snapshot, stream -> {
            var in = prefix.equals(OwnEntries.NONE) ? stream : new BufferedInputStream(stream);
            var installation = prefix.read(last.index(), in);
            var state = service.read(in);
            return () -> {
                installation.run();
                state.deliver(last.index(), last.term());
            };
        });
    }
}
