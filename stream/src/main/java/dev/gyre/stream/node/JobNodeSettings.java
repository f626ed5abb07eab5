package dev.gyre.stream.node;

import dev.gyre.core.Problem;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.monitor.MetricsBoard;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.stage.OperatorNotice;
import dev.gyre.stream.transport.TransportMode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a {@link JobNode}, which {@code LocalJob} and {@code ClusterJob} derive from their settings.
 *
 * @param plan the job's stages and operators
 * @param types the types that keys, state and source positions may have
 * @param control the coordinator's intervals and timeouts
 * @param timing the election and heartbeat timing of the job's Raft group
 * @param isDurable whether the Raft log is kept in the node's storage instead of in memory
 * @param controllers the number of voters, which are the first nodes; should be odd
 * @param stores opens the snapshot store
 * @param onWoken is run on each {@link JobMessage.Woken}, to complete work that other threads have finished
 * @param watcher observes the job
 * @param transportMode how frames travel between workers
 * @param portionBytes how many bytes of state are written to a snapshot before records are processed again; the key
 *     group that crosses the limit is written completely
 * @param deployment {@link Deployment#LOCAL} or {@link Deployment#CLUSTER}
 * @param restarts how many times the job restarts after an operator has thrown, without a committed snapshot in between
 */
public record JobNodeSettings(
        Plan plan,
        Types types,
        ControlSettings control,
        Timing timing,
        boolean isDurable,
        int controllers,
        SnapshotStores stores,
        Runnable onWoken,
        Watcher watcher,
        TransportMode transportMode,
        int portionBytes,
        Deployment.Factory deployment,
        int restarts) {
    /**
     * The default number of restarts. A bug fails them all within seconds, and most transient faults are over by then.
     */
    public static final int RESTARTS = 3;

    /**
     * The default portion of a snapshot: a few thousand keys, or half a millisecond. With less, a small state would
     * take many turns; with more, a large one would delay records.
     */
    public static final int PORTION_BYTES = 1 << 16;

    /**
     * The time that a snapshot or a rescale of state on disk is given. It has to suffice for all of a large state,
     * because the snapshot after an aborted one is written in full.
     */
    private static final Duration DISK_TIMEOUT = Duration.ofHours(1);

    /** Extends the timeouts of a job with state on disk. */
    public JobNodeSettings {
        if (plan.disk().isPresent()) {
            control = new ControlSettings(
                    control.workersToBegin(),
                    control.heartbeatTimeout(),
                    control.solicitInterval(),
                    control.snapshotInterval(),
                    DISK_TIMEOUT,
                    DISK_TIMEOUT,
                    control.retryDelay(),
                    control.maxSnapshots());
        }
    }

    /** An observer of the job at one node. Its methods are called on that node's thread. */
    public interface Watcher {
        /**
         * Called once before {@link #began}. If it returns false, this node's worker is never registered.
         *
         * @param own the job's last committed snapshot
         * @param adopted the savepoint from which the job starts, as long as it has no snapshot of its own
         */
        default boolean mayBegin(Optional<CommittedSnapshot> own, Optional<Savepoint> adopted) {
            return true;
        }

        /** Called once when the node has applied all entries from before its start, with the phase that they left. */
        default void began(JobPhase phase) {}

        /** Called once when this node's worker has been registered and can be given work. */
        default void registered() {}

        /** Called when the job has completed or has been suspended. */
        default void stopped(boolean isComplete) {}

        /** Returns whether {@link #caughtUp} is wanted. This is called before each step of the worker. */
        default boolean awaitsCatchUp() {
            return false;
        }

        /** Called at one node when the job has read all that its sources had when {@link #awaitsCatchUp} first returned true. */
        default void caughtUp() {}

        /** Called when a completed or suspended job has been resumed. */
        default void resumed() {}

        /**
         * Called after each step of this node's worker.
         *
         * @param isUnverified whether restored state may still turn out to be incompatible with the program
         * @param isBusy whether the worker has more to do immediately
         */
        default void stepped(long generation, int worker, boolean isUnverified, boolean isBusy) {}

        /**
         * Called when this node's worker has failed. The job restarts unless the failure is, or is caused by, a
         * {@link dev.gyre.stream.api.PermanentFailure}.
         */
        default void failed(RuntimeException failure) {}

        /**
         * Called after the node has acted on a decision. After a restart, this includes decisions replayed from the
         * log.
         *
         * @param term the Raft term of the entry that caused the decision
         */
        default void decided(long term, Decision decision) {}

        /**
         * Called after each applied entry with the reason why snapshots are failing, or with nothing if they are not.
         */
        default void snapshotTrouble(Optional<String> why) {}

        /**
         * Called periodically with the current notices of a worker's operators.
         *
         * @return these notices, together with the latest ones of any other workers that the watcher knows
         */
        default Collection<List<OperatorNotice>> shareNotices(int worker, List<OperatorNotice> notices) {
            return List.of(notices);
        }

        /** Returns the notice about a failure of any worker from which the job has yet to recover, for the status. */
        default Optional<Problem> recentFailure() {
            return Optional.empty();
        }

        /** Called once for the board on which the nodes of one process publish their metrics. */
        default MetricsBoard metricsBoard() {
            return new MetricsBoard();
        }

        /** Called when a snapshot has been committed. */
        default void snapshotCommitted(long snapshot) {}
    }
}
