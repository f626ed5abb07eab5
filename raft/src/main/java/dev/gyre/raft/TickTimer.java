package dev.gyre.raft;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Timing;
import java.time.Duration;
import java.util.List;

/** When a group looks at the time next. The timer is set earlier, but not later: that is cheap, and at worst it looks once for nothing. */
final class TickTimer {
    /** Those of several groups are put off to common moments, by this share of a heartbeat at most, so that heartbeats can go together. */
    private static final int TICKS_A_HEARTBEAT = 4;

    private final GroupMultiplexer part;
    private final String group;
    private final Timing timing;
    private final long gridNanos;
    private final Timer timer;
    private long setNanos = Long.MAX_VALUE;
    private boolean isWaiting;
    private long waitsUntilNanos;
    private long pausesUntilNanos = Long.MIN_VALUE;

    TickTimer(GroupMultiplexer part, String group, Timing timing, Runnable tick) {
        this.part = part;
        this.group = group;
        this.timing = timing;
        this.gridNanos = Math.max(1, timing.heartbeatIntervalNanos() / TICKS_A_HEARTBEAT);
        this.timer = part.stoppedTimer(() -> {
            part.liveness().timerFired(setNanos);
            setNanos = Long.MAX_VALUE;
            if (isWaiting) {
                waitFor(part.firstCampaigns().begin(group, part.node().nowNanos()));
            }
            if (isWaiting) {
                arm(waitsUntilNanos);
            } else {
                tick.run();
            }
        });
    }

    /** The group begins. It may have to wait for others before it looks at the time, as it would campaign then. */
    void begin(List<String> voters, long deadlineNanos) {
        waitFor(part.firstWaitNanos(group, voters));
        arm(deadlineNanos);
    }

    private void waitFor(long nanos) {
        isWaiting = nanos > 0;
        waitsUntilNanos = part.node().nowNanos() + nanos;
    }

    /** The group is under way, or somebody even leads it. */
    void goOn(boolean isLed) {
        pausesUntilNanos = Long.MIN_VALUE;
        isWaiting = false;
        if (isLed) {
            part.firstCampaigns().decided(group);
        }
    }

    /** Whether the core is to be ticked now. Where heartbeats are {@linkplain PeerLiveness slowed down}, a leader pauses after this tick, and a follower puts it off. */
    boolean takeTick(Notice.LeadershipChanged leadership, long deadlineNanos) {
        long now = part.node().nowNanos();
        long overdue = now - deadlineNanos;
        if (overdue < 0) {
            return false;
        }
        if (leadership.role() == RoleName.LEADER) {
            pausesUntilNanos = now + part.liveness().leaderPauseNanos(timing);
        } else if (overdue < PeerLiveness.SLOWDOWN_MAX * timing.electionTimeoutMinNanos()
                && leadership.leader().filter(part.liveness()::isSlowAndAlive).isPresent()) {
            pausesUntilNanos = now
                    + part.node().random().nextLong(timing.electionTimeoutMinNanos(), timing.electionTimeoutMaxNanos());
            return false;
        }
        return true;
    }

    /** Sees to it that the group looks at that moment at the latest, or soon after it. */
    void arm(long wantedNanos) {
        long now = part.node().nowNanos();
        boolean isEarly = isWaiting && wantedNanos - waitsUntilNanos < 0;
        long deadlineNanos = Math.max(pausesUntilNanos, isEarly ? waitsUntilNanos : wantedNanos);
        long next = part.isShared() ? Math.ceilDiv(deadlineNanos, gridNanos) * gridNanos : deadlineNanos;
        if (next - now < setNanos - now) {
            setNanos = Math.max(next, now);
            timer.reset(Duration.ofNanos(Math.max(0, next - now)));
        }
    }
}
