package dev.gyre.raft;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The states that the service around gives to its group and gets back. Both may take long and go beside the node's thread, one state each way at a time:
 * of those that wait to be written the latest is enough.
 */
final class SnapshotSaverAndLoader<E> {
    private static final Logger log = LoggerFactory.getLogger(SnapshotSaverAndLoader.class);

    /** A service that makes a copy of a large state first may be asked once more meanwhile. */
    private static final int WARN_FROM = 4;

    private final LogWriter<?> disk;
    private final GroupMultiplexer part;

    /** How a state comes back: see {@link #load}. */
    private Function<Snapshot, Promise<Runnable>> loader;

    private @Nullable Taking underWay;
    private @Nullable Taking next;
    /** The last entry in the latest that was given. */
    private long latestIndex;
    /** Since the last one was begun. */
    private int timesWanted;

    /** @param described all but the content */
    private record Taking(Snapshot described, SnapshotWriter writer, Promise<Long> written) {
        /** Its writer is used no more. */
        void end() {
            written.complete(new Outcome.Ok<>(described.last().index()));
        }
    }

    /** @param events takes a state as an event, unless {@link #restoreBy} says otherwise */
    SnapshotSaverAndLoader(LogWriter<?> disk, GroupMultiplexer part, Consumer<RaftEvent.RestoreSnapshot<E>> events) {
        this.disk = disk;
        this.part = part;
        this.loader = snapshot -> {
            int size = arraySize(snapshot);
            return disk.<byte[]>load(snapshot, in -> in.readNBytes(size))
                    .map(state -> () -> events.accept(new RaftEvent.RestoreSnapshot<>(
                            snapshot.last().index(), snapshot.last().term(), state)));
        };
    }

    private static int arraySize(Snapshot snapshot) {
        if (snapshot.sizeBytes() > Integer.MAX_VALUE - 8) {
            throw new InvariantViolation("the state of snapshot " + snapshot.last() + " has " + snapshot.sizeBytes()
                    + " bytes, more than an array: have it read as a stream, by RaftService.restoreBy");
        }
        return (int) snapshot.sizeBytes();
    }

    // ---- to the group

    /**
     * A snapshot is wanted, unless one is on its way.
     *
     * @param label who this is, for the log
     * @param bytes were applied since the last one
     */
    void wanted(String label, long bytes, ApplyAndEventQueue<E> delivery) {
        if (underWay != null) {
            return;
        }
        timesWanted++;
        if (timesWanted >= WARN_FROM && Integer.bitCount(timesWanted) == 1) { // now and then: at each power of two
            log.warn(
                    "{}: {} bytes of log wait for a snapshot, which was asked for {} times: the log grows on, on the disk and in memory. Answer RaftEvent.SnapshotRequested by RaftService.snapshot",
                    label,
                    bytes,
                    timesWanted);
        }
        delivery.wantSnapshot();
    }

    /** Whether the service around has given one of an entry that is as late: it may be asked several times, and take its time for each. */
    boolean hasAsNew(long index) {
        return index <= latestIndex;
    }

    /** Writes a state, after the one that is being written. */
    Promise<Long> take(Snapshot described, SnapshotWriter writer) {
        latestIndex = described.last().index();
        var taking = new Taking(described, writer, new Promise<>());
        if (underWay == null) {
            begin(taking);
        } else {
            var outdated = next;
            next = taking;
            if (outdated != null) {
                outdated.end();
            }
        }
        return taking.written;
    }

    private void begin(Taking taking) {
        underWay = taking;
        timesWanted = 0;
        disk.keep(taking.described, taking.writer)
                .whenDone(snapshot -> part.vital(() -> {
                    var waiting = next;
                    underWay = null;
                    next = null;
                    if (waiting != null) {
                        begin(waiting);
                    }
                    taking.end();
                }));
    }

    // ---- back from it

    /** Has states read by the service around. */
    <T> void restoreBy(SnapshotReader<T> reader, Consumer<? super T> taker) {
        loader = snapshot -> disk.load(snapshot, reader).map(state -> () -> part.signal(() -> taker.accept(state)));
    }

    /** Reads a state. What comes of it hands it on to the service around. */
    Promise<Runnable> load(Snapshot snapshot) {
        return loader.apply(snapshot);
    }
}
