package dev.gyre.raft.group;

import dev.gyre.core.Monitoring;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.health.GroupReadiness;
import dev.gyre.raft.RaftProblem;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The readiness check of a group at this node. The node is ready if it is a member, hears a leader, and has caught up.
 *
 * <p>A follower's own commit index does not show whether it has caught up, because it never exceeds the follower's log.
 * The proof is a linearizable read, which completes when the node has applied everything that the leader had committed.
 * The proof lapses when the node loses its leader or falls behind again.
 *
 * <p>A node may also hear its leader and yet be unable to serve, for example if its own messages are lost. So it repeats
 * the read from time to time, and the proof lapses if that fails.
 *
 * <p>A rolling upgrade must not stop the next node before this one has caught up in all groups that work. So after a
 * start, the whole node waits for the group, until that has been ready once, or has had no leader for some seconds.
 */
final class Readiness {
    private static final Problem CATCHING_UP =
            RaftProblem.CATCHING_UP.problem("the node is catching up with the leader, or cannot reach it");

    private final Monitoring monitoring;
    private final GroupReadiness group;
    private final String component;
    private final Supplier<Promise<Long>> read;
    private final long lagMaxNanos;
    private final long proofNanos;
    private long nextProofNanos;
    private boolean hasCaughtUp;
    private boolean isReading;
    private @Nullable Problem reported;

    /** The highest commit index in an append of a leader. */
    private long leaderCommit;

    /** A commit index of the leader, and the time by which this node has to have applied it. */
    private long dueIndex;

    private long dueNanos;

    /**
     * @param read starts a linearizable read
     * @param lagMaxNanos how far the node may fall behind its leader and still be ready
     * @param proofNanos the time between reads while the node is ready
     */
    Readiness(
            Monitoring monitoring,
            GroupReadiness group,
            Supplier<Promise<Long>> read,
            long lagMaxNanos,
            long proofNanos) {
        this.monitoring = monitoring;
        this.group = group;
        this.component = group.component();
        this.read = read;
        this.lagMaxNanos = lagMaxNanos;
        this.proofNanos = proofNanos;
        report(RaftProblem.GROUP_STARTING.problem("the node is reading its log, or waiting to be admitted"));
    }

    /** Makes the whole node wait until the group has caught up. */
    void awaitCatchUp() {
        group.awaitFor(proofNanos);
    }

    boolean isReady() {
        return reported == null;
    }

    void leaderCommitted(long index) {
        leaderCommit = Math.max(leaderCommit, index);
    }

    /**
     * Reports the node as not ready if necessary, and starts a read if that could prove it ready.
     *
     * @param obstacle why the node cannot serve, however far it has caught up
     */
    void update(Optional<Problem> obstacle, long appliedIndex, long nowNanos) {
        if (appliedIndex >= dueIndex) {
            dueIndex = leaderCommit;
            dueNanos = nowNanos + lagMaxNanos;
        }
        if (obstacle.isPresent() || nowNanos - dueNanos > 0) {
            hasCaughtUp = false;
        }
        // Once the wait has ended, a late leader must not make all nodes unready at the same time.
        if (obstacle.isEmpty() && group.isAwaited()) {
            group.awaitFor(Math.max(proofNanos, lagMaxNanos));
        }
        if (!hasCaughtUp) {
            report(obstacle.orElse(CATCHING_UP));
        }
        if (obstacle.isEmpty() && !isReading && (!hasCaughtUp || nowNanos - nextProofNanos >= 0)) {
            isReading = true;
            nextProofNanos = nowNanos + proofNanos;
            read.get().whenDone(this::proved);
        }
    }

    private void proved(Outcome<Long> outcome) {
        isReading = false;
        hasCaughtUp = outcome instanceof Outcome.Ok;
        if (hasCaughtUp) {
            dueIndex = 0;
            reported = null;
            group.awaitFor(0);
            monitoring.ready(component);
        }
    }

    private void report(Problem reason) {
        if (!reason.equals(reported)) {
            reported = reason;
            monitoring.notReady(component, reason);
        }
    }
}
