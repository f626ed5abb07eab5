package dev.gyre.replica.node;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.raft.RaftService;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.ReplicatedState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the state is stored, and exchanges snapshots with Raft. A machine in memory is encoded whenever Raft
 * wants to cut its log. A machine on disk only commits for that, and is copied when a follower needs it.
 */
final class Persistence {
    private static final Logger log = LoggerFactory.getLogger(Persistence.class);

    /** Bounds the work that a restart repeats, and yet lets many entries share the cost of a commit. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    private final NodeContext<?, Runnable> node;
    private final RaftService<Entry> raft;
    private final ReplicatedState<?, ?, ?> state;
    private final StateExecutor executor;
    private final long recoveredIndex;

    /** The index up to which Raft has delivered the log. Tasks that are submitted now see a state that includes it. */
    private long deliveredIndex;

    private boolean isCommitScheduled;
    private Optional<String> problem = Optional.empty();

    /**
     * @param recoveredIndex the index that a machine on disk has committed
     * @param onRestore runs when a snapshot has replaced the state
     */
    Persistence(
            NodeContext<?, Runnable> node,
            RaftService<Entry> raft,
            ReplicatedState<?, ?, ?> state,
            StateExecutor executor,
            long recoveredIndex,
            Runnable onRestore) {
        this.node = node;
        this.raft = raft;
        this.state = state;
        this.executor = executor;
        this.recoveredIndex = recoveredIndex;
        deliveredIndex = recoveredIndex;
        raft.restoreBy(state::restore, index -> {
            deliveredIndex = index;
            onRestore.run();
        });
        if (state.isOnDisk()) {
            raft.persistsItself(recoveredIndex, this::checkpoint);
        }
    }

    /** Takes note of an entry that has been passed to the executor. */
    void delivered(long index) {
        deliveredIndex = index;
        if (state.isOnDisk() && !isCommitScheduled) {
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
        if (state.isOnDisk()) {
            commit(() -> raft.persisted(index));
            return;
        }
        executor.scan(() -> state.snapshot(index), this::provide, reason -> {
            // Raft asks again when the log has grown further.
            problem = Optional.of("no snapshot can be taken, so the log keeps growing: " + reason);
            log.error("{} at index {}: {}", node.nodeId(), index, problem.get());
        });
    }

    private void commit(Runnable then) {
        long index = deliveredIndex;
        executor.update(() -> "commit the state at index " + index, () -> state.commit(index), done -> then.run());
    }

    private void checkpoint() {
        long index = deliveredIndex;
        executor.update(() -> "take a checkpoint at index " + index, () -> state.snapshot(index), this::provide);
    }

    private void provide(ReplicatedState.Snapshot snapshot) {
        problem = Optional.empty();
        if (snapshot.logIndex() > deliveredIndex) {
            release(snapshot); // a restore has overtaken the request, so Raft has a later snapshot already
        } else {
            raft.snapshot(snapshot.logIndex(), snapshot.writer()).whenDone(written -> release(snapshot));
        }
    }

    private void release(ReplicatedState.Snapshot snapshot) {
        executor.update(
                () -> "close the checkpoint at index " + snapshot.logIndex(),
                () -> {
                    snapshot.resources().close();
                    return true;
                },
                closed -> {});
    }

    /** Stops a leader whose machine is ahead of its log. A leader has every committed entry, so the two cannot match. */
    void checkLeaderHasLog() {
        long lastIndex = raft.status().core().last().index();
        if (lastIndex < recoveredIndex) {
            throw new InvariantViolation("the machine has applied the log up to index " + recoveredIndex
                    + ", but the group's log ends at index " + lastIndex + ": restore the data folder that belongs to"
                    + " the machine's files, or delete those files to start from the log");
        }
    }

    /** Commits and closes a machine on disk, when the node has finished all its work. */
    void shutDown() {
        try {
            state.commit(0);
            state.close();
        } catch (IOException e) {
            throw new InvariantViolation("the replica cannot commit and close the machine: " + e, e);
        }
    }

    Optional<String> problem() {
        return problem;
    }
}
