package dev.gyre.raft.group;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.shared.FirstElectionScheduler;
import dev.gyre.raft.shared.GroupCensus;
import dev.gyre.raft.shared.PeerLiveness;
import java.time.Duration;
import java.util.List;

/**
 * The timer that drives a group's timeouts and heartbeats.
 *
 * <p>It is only ever moved to an earlier time. That is cheaper than resetting it after every step, and at worst it
 * fires once with nothing to do. It also holds back a group's first election (see {@link FirstElectionScheduler}), and
 * stretches its intervals while heartbeats are slowed (see {@link PeerLiveness}).
 */
final class TickTimer {
    /** With several groups, ticks are rounded up to a grid this fine, so that their heartbeats can share messages. */
    private static final int TICKS_PER_HEARTBEAT = 4;

    private final String group;
    private final Timing timing;
    private final EventLoop loop;
    private final GroupCensus census;
    private final PeerLiveness liveness;
    private final PauseTolerance pauses;
    private final FirstElectionScheduler firstElections;
    private final Runnable tick;
    private final long gridNanos;
    private final Timer timer;
    private long dueNanos = Long.MAX_VALUE;
    private boolean awaitsFirstElection;
    private long firstElectionNanos;
    private long pausedUntilNanos = Long.MIN_VALUE;

    TickTimer(
            String group,
            Timing timing,
            EventLoop loop,
            GroupCensus census,
            PeerLiveness liveness,
            PauseTolerance pauses,
            FirstElectionScheduler firstElections,
            Runnable tick) {
        this.group = group;
        this.timing = timing;
        this.loop = loop;
        this.census = census;
        this.liveness = liveness;
        this.pauses = pauses;
        this.firstElections = firstElections;
        this.tick = tick;
        this.gridNanos = Math.max(1, timing.heartbeatIntervalNanos() / TICKS_PER_HEARTBEAT);
        this.timer = loop.stoppedTimer(this::fired);
    }

    /** Schedules the first tick, which may be delayed because it would start an election. */
    void start(List<String> voters, long deadlineNanos) {
        delayFirstElection(firstElections.initialDelayNanos(group, loop.nodeId(), voters, loop.nowNanos()));
        arm(deadlineNanos);
    }

    private void delayFirstElection(long nanos) {
        awaitsFirstElection = nanos > 0;
        firstElectionNanos = loop.nowNanos() + nanos;
    }

    private void fired() {
        liveness.timerFired(dueNanos);
        dueNanos = Long.MAX_VALUE;
        if (awaitsFirstElection) {
            delayFirstElection(firstElections.tryStart(group, loop.nowNanos()));
        }
        if (awaitsFirstElection) {
            arm(firstElectionNanos);
        } else {
            tick.run();
        }
    }

    /** Ends all delays, because an election has started or finished. */
    void leadershipChanged(boolean hasLeader) {
        pausedUntilNanos = Long.MIN_VALUE;
        awaitsFirstElection = false;
        if (hasLeader) {
            firstElections.decided(group);
        }
    }

    /**
     * Returns whether the core is to be ticked now. While heartbeats are slowed, a leader pauses after this tick, and a
     * follower postpones the tick that would start an election. It also does so for a leader that may only be
     * {@linkplain PauseTolerance pausing}.
     */
    boolean shouldTickCore(Notice.LeadershipChanged leadership, long deadlineNanos, long leaderSilenceNanos) {
        long now = loop.nowNanos();
        long overdue = now - deadlineNanos;
        if (overdue < 0) {
            return false;
        }
        if (leadership.role() == RoleName.LEADER) {
            pausedUntilNanos = now + liveness.leaderPauseNanos(timing);
        } else if (overdue < PeerLiveness.SLOWDOWN_MAX * timing.electionTimeoutMinNanos()
                && leadership.leader().filter(liveness::isSlowAndAlive).isPresent()) {
            pausedUntilNanos =
                    now + loop.random().nextLong(timing.electionTimeoutMinNanos(), timing.electionTimeoutMaxNanos());
            return false;
        } else if (leadership
                .leader()
                .filter(leader -> mayBePausing(leader, leaderSilenceNanos))
                .isPresent()) {
            pausedUntilNanos = now + gridNanos;
            return false;
        }
        return true;
    }

    /** A group that has slept knows of the silence only through its node. */
    private boolean mayBePausing(String leader, long silenceNanos) {
        long ofNode = census.hasManyGroups() ? loop.nowNanos() - liveness.heardNanos(leader) : 0;
        return pauses.awaitsLeader(leader, Math.max(silenceNanos, ofNode));
    }

    /** Ensures that the timer fires by {@code wantedNanos}, or as soon after it as the grid and any delay allow. */
    void arm(long wantedNanos) {
        if (wantedNanos >= dueNanos) {
            return;
        }
        long now = loop.nowNanos();
        boolean isTooEarly = awaitsFirstElection && wantedNanos - firstElectionNanos < 0;
        long deadlineNanos = Math.max(pausedUntilNanos, isTooEarly ? firstElectionNanos : wantedNanos);
        long next = census.hasSeveralGroups() ? Math.ceilDiv(deadlineNanos, gridNanos) * gridNanos : deadlineNanos;
        if (next - now < dueNanos - now) {
            dueNanos = Math.max(next, now);
            timer.reset(Duration.ofNanos(Math.max(0, next - now)));
        }
    }
}
