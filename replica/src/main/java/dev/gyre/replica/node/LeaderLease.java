package dev.gyre.replica.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import dev.gyre.raft.core.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The permission to run the leader's tasks, which at most one member has at a time.
 *
 * <p>A leader that has tasks confirms its leadership with a read several times per lease. If a read that began at time t
 * succeeds, no successor had been elected by t, and the tasks may run until t plus the lease. Each {@link Holder} keeps
 * that deadline itself, so it passes even if the node hangs. A successor starts its tasks a third more than a lease after
 * its election. That third covers clocks whose rates differ, and the time that a task needs to return.
 *
 * <p>Raft's own lease (thesis §6.4.1) would not do: transfers and challenges bypass it, and an ordinary garbage collection
 * outlasts it. This one does not depend on why there was an election, and does not delay commands.
 *
 * <p>A leader whose tasks have returned <em>releases</em> its fencing token, provided that all earlier leases had ended.
 * A successor that finds this token to be the last one in the log need not wait.
 */
public final class LeaderLease {
    /** A task outlasts a pause of two seconds, and moves within five after a crash. */
    private static final Duration MIN_LEASE = Duration.ofSeconds(3);

    private static final int RENEWALS_PER_LEASE = 4;

    /** A task of the leader. Its methods are called on the node's thread. */
    public interface Holder {
        /** Returns the time of the monotonic clock by which the holder keeps its deadline. */
        long nowNanos();

        /** Lets the task run until a deadline, which may have passed or be below an earlier one. */
        void extend(long token, long deadlineNanos);

        /** Stops the task, and returns a promise that is completed on the node's thread when it has returned. */
        Promise<Boolean> revoke();
    }

    /** The member's group. */
    interface Group {
        /** Returns a promise of whether a majority has followed this leader at some time after the call. */
        Promise<Boolean> confirm();

        /** Notifies the other members that no task runs with this token or an earlier one. */
        void release(long token);
    }

    private final SteadyClock clock;
    private final Group group;
    private final long leaseNanos;
    private final Timer renewal;
    private final List<Holder> holders = new ArrayList<>();
    private long electedNanos;
    private boolean hasCaughtUp;

    /** Whether all leases of earlier terms are known to have ended, however little time has passed. */
    private boolean isVacant;

    /** The last token of earlier terms, or 0 if the log does not say. */
    private long previousToken;

    private long releasedToken;

    /** The token with which this member leads, or 0. */
    private long token;

    LeaderLease(NodeContext<?, Runnable> node, SteadyClock clock, Timing timing, Group group) {
        this.clock = clock;
        this.group = group;
        leaseNanos = Math.max(MIN_LEASE.toNanos(), 2 * timing.electionTimeoutMaxNanos());
        renewal = node.timers().after(MIN_LEASE, this::renew);
        renewal.cancel();
    }

    /** Adds a task, which may run whenever this member has the lease. */
    public void add(Holder holder) {
        holders.add(holder);
        renew();
    }

    /** Takes note that a new term has begun, in which this member may have been elected. */
    void termChanged() {
        electedNanos = clock.nowNanos();
        hasCaughtUp = false;
    }

    /** Takes note of the state after all earlier terms. Only the first call of a term counts. */
    void caughtUp(boolean isNewGroup, long lastToken) {
        if (!hasCaughtUp) {
            hasCaughtUp = true;
            isVacant = isNewGroup || (lastToken != 0 && lastToken == releasedToken);
            previousToken = lastToken;
        }
    }

    void begin(long fencingToken) {
        token = fencingToken;
        renew();
    }

    /** Stops the tasks, and releases the token when they have returned. */
    void end() {
        long ended = token;
        boolean mayRelease = !holders.isEmpty() && remainingWaitNanos() <= 0;
        token = 0;
        renewal.cancel();
        Promise.all(holders.stream().map(Holder::revoke).toList()).whenDone(returned -> {
            if (mayRelease) {
                group.release(ended);
                released(ended);
            }
        });
    }

    /** Takes note that a member has released a token. */
    void released(long earlier) {
        releasedToken = earlier;
        if (hasCaughtUp && earlier == previousToken) {
            isVacant = true;
            renew();
        }
    }

    private long remainingWaitNanos() {
        return isVacant ? 0 : leaseNanos + leaseNanos / 3 - (clock.nowNanos() - electedNanos);
    }

    private void renew() {
        if (token == 0 || holders.isEmpty()) {
            return;
        }
        long waitNanos = remainingWaitNanos();
        renewal.reset(Duration.ofNanos(waitNanos > 0 ? waitNanos : leaseNanos / RENEWALS_PER_LEASE));
        if (waitNanos > 0) {
            return;
        }
        long asked = token;
        var deadlines =
                holders.stream().map(holder -> holder.nowNanos() + leaseNanos).toList();
        group.confirm().whenDone(outcome -> {
            if (token == asked && outcome.equals(new Outcome.Ok<>(true))) {
                for (int i = 0; i < deadlines.size(); i++) {
                    holders.get(i).extend(asked, deadlines.get(i));
                }
            }
        });
    }
}
