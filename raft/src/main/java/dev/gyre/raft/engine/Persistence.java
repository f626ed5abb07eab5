package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftService;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the state is stored, and exchanges snapshots with Raft. A state in memory is encoded whenever Raft wants
 * to cut its log. A state on disk only commits for that, and is copied when a follower needs it.
 */
final class Persistence {
    private static final Logger log = LoggerFactory.getLogger(Persistence.class);

    /** Bounds the work that a restart repeats, and yet lets many entries share the cost of a commit. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    /** An attempt to encode the state holds up entries, so one that has failed is repeated only this often. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMinutes(1);

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final StateHolder holder;
    private final StateExecutor executor;
    private final Images images;
    private final Runnable onHaltedCheckpoint;
    private final long recoveredIndex;

    /** The index up to which Raft has delivered the log. Tasks that are submitted now see a state that includes it. */
    private long deliveredIndex;

    /** Counts the rollbacks, each of which invalidates the images that were begun before it. */
    private volatile long rollbacks;

    private boolean isCommitScheduled;
    private boolean isRecheckScheduled;
    private boolean isTakingSnapshot;
    private boolean isCheckpointOwed;
    private boolean isStopped;

    /**
     * @param onRestore receives the index of a snapshot, right after it has replaced the state
     * @param onHaltedCheckpoint runs when a follower needs a checkpoint of a state that cannot be read
     */
    Persistence(
            NodeContext<?, Runnable> node,
            RaftService<?> raft,
            StateHolder holder,
            StateExecutor executor,
            Images images,
            LongConsumer onRestore,
            Runnable onHaltedCheckpoint)
            throws IOException {
        this.onHaltedCheckpoint = onHaltedCheckpoint;
        this.node = node;
        this.raft = raft;
        this.holder = holder;
        this.executor = executor;
        this.images = images;
        recoveredIndex = holder.recover();
        deliveredIndex = recoveredIndex;
        switch (holder.state()) {
            case State.InMemory state ->
                raft.restoreWithIndexBy(
                        in -> holder.read(state, in), (contents, index) -> install(contents, index, onRestore));
            case State.OnDisk state -> {
                raft.restoreWithIndexBy(in -> restore(state, in), (done, index) -> {
                    deliveredIndex = index;
                    onRestore.accept(index);
                });
                raft.persistsItself(recoveredIndex, state.groupNumber(), this::takeSnapshot);
            }
        }
    }

    private void install(StateHolder.Contents contents, long index, LongConsumer onRestore) {
        deliveredIndex = index;
        executor.update(
                () -> "restore the snapshot at index " + index,
                false,
                () -> {
                    holder.restore(contents, index);
                    return index;
                },
                onRestore::accept);
    }

    /** Runs on Raft's thread, because the stream is open only there. Raft delivers no entry meanwhile. */
    private boolean restore(State.OnDisk state, InputStream in) throws IOException {
        executor.lock().lock();
        try {
            holder.restore(state, in);
            return true;
        } finally {
            executor.lock().unlock();
        }
    }

    private boolean isOnDisk() {
        return holder.state() instanceof State.OnDisk;
    }

    /** Takes note of an entry that is about to be passed to the executor. */
    void delivered(long index) {
        deliveredIndex = index;
        if (!isCommitScheduled && isOnDisk()) {
            isCommitScheduled = true;
            node.timers().after(COMMIT_INTERVAL, () -> {
                isCommitScheduled = false;
                commit(() -> {});
            });
        }
    }

    /** Lets Raft discard its log up to {@code index}. */
    void snapshotRequested(long index) {
        deliveredIndex = Math.max(deliveredIndex, index);
        long generation = rollbacks;
        if (isOnDisk()) {
            commit(() -> {
                if (generation == rollbacks) {
                    raft.persisted(index);
                }
            });
        } else {
            takeSnapshot();
        }
    }

    /** Stores the state now, so that a restart does not repeat the entries that have been applied. */
    void store() {
        snapshotRequested(deliveredIndex);
    }

    /** Takes note that the state is being reset to the given index. */
    void rewound(long index) {
        rollbacks = Math.incrementExact(rollbacks);
        deliveredIndex = index;
    }

    private void commit(Runnable then) {
        long index = deliveredIndex;
        if (!isStopped) {
            executor.update(
                    () -> "commit the state at index " + index, false, () -> holder.commit(index), isDurable -> {
                        if (isDurable) {
                            then.run();
                        }
                    });
        }
    }

    /** Returns an image for a backup, which includes every entry that has been delivered. */
    Promise<Images.Encoded> backup() {
        var image = images.encode(holder::backup);
        image.whenDone(outcome -> scheduleRecheck());
        return image;
    }

    /** A command may repair a state that cannot be encoded, and only another attempt shows that. */
    private void scheduleRecheck() {
        if (!isRecheckScheduled && !isOnDisk() && images.problem().isPresent()) {
            isRecheckScheduled = true;
            node.timers().after(RECHECK_INTERVAL, () -> {
                isRecheckScheduled = false;
                if (images.problem().isPresent()) {
                    takeSnapshot();
                }
            });
        }
    }

    private void takeSnapshot() {
        if (isTakingSnapshot || isStopped) {
            return;
        }
        isTakingSnapshot = true;
        isCheckpointOwed = false;
        long index = deliveredIndex;
        long generation = rollbacks;
        // Entries that are applied before the capture raise its index. A rollback before it must not.
        Callable<StateHolder.Captured> capture = () -> holder.snapshot(generation == rollbacks ? index : 0);
        images.encode(capture).whenDone(outcome -> {
            isTakingSnapshot = false;
            if (outcome instanceof Outcome.Ok<Images.Encoded>(var encoded)) {
                provide(encoded, generation);
            } else if (outcome instanceof Outcome.Failed<Images.Encoded>(var error)
                    && error.code().equals(ErrorCode.ABORT)) {
                // The node keeps its log and continues to serve. Raft asks again when the log has grown further.
                log.error("{} at index {}: {}", node.nodeId(), index, error.problem());
                scheduleRecheck();
            } else {
                isCheckpointOwed = isOnDisk();
                node.timers().after(COMMIT_INTERVAL, this::retrySnapshot);
            }
        });
    }

    private void retrySnapshot() {
        if (!isOnDisk()) {
            takeSnapshot();
        } else if (isCheckpointOwed) {
            takeSnapshot();
            onHaltedCheckpoint.run();
        }
    }

    /** Takes the checkpoint that a follower is waiting for, before the log is repeated and may halt the state again. */
    void resumed() {
        if (isCheckpointOwed) {
            takeSnapshot();
        }
    }

    private void provide(Images.Encoded encoded, long generation) {
        if (generation != rollbacks || encoded.logIndex() > deliveredIndex) {
            images.release(encoded); // a rollback or a restore has overtaken the request
            node.timers().after(COMMIT_INTERVAL, this::takeSnapshot);
        } else {
            raft.snapshot(encoded.logIndex(), encoded.image()::write).whenDone(written -> images.release(encoded));
        }
    }

    /** Stops a leader whose state is ahead of its log. A leader has every committed entry, so the two cannot match. */
    void checkLeaderHasLog() {
        long lastIndex = raft.status().core().last().index();
        if (lastIndex < recoveredIndex) {
            throw new InvariantViolation("the machine has applied the log up to index " + recoveredIndex
                    + ", but the group's log ends at index " + lastIndex + ": restore the data folder that belongs to"
                    + " the machine's files, or delete those files to start from the log");
        }
    }

    /** Starts no further commit or snapshot. */
    void stop() {
        isStopped = true;
    }
}
