package dev.gyre.raft.session;

import java.util.function.LongSupplier;

/**
 * The time with which a node stamps the entries that it proposes for {@link Sessions}. It runs only while the node knows
 * a leader, so sessions do not expire during an outage in which their clients could not use them. It continues from the
 * log's time, so neither a restart nor a wrong wall clock affects it.
 *
 * <pre>{@code
 * var clock = new SessionClock(node::nowNanos);
 * raft.propose(new Command(clock.nowNanos(), request));     // to propose
 * clock.leaderKnown(changed.leader().isPresent());          // on LeaderChanged
 * clock.catchUp(sessions.timeNanos());                      // after Committed and RestoreSnapshot
 * }</pre>
 *
 * <p>The clock belongs to one node and is not part of the replicated state. An outage counts until the node notices it,
 * which takes up to two election timeouts. Not thread-safe.
 */
public final class SessionClock {
    private final LongSupplier monotonicNanos;
    private boolean isRunning;
    private long timeNanos;
    private long readAtNanos;

    /**
     * Creates a clock that stands at 0 until a leader is known.
     *
     * @param monotonicNanos the node's monotonic clock
     */
    public SessionClock(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** Returns the time to put into an entry that is proposed now. It never decreases. */
    public long nowNanos() {
        long now = monotonicNanos.getAsLong();
        if (isRunning) {
            timeNanos += now - readAtNanos;
        }
        readAtNanos = now;
        return timeNanos;
    }

    /** Starts the clock when the node learns of a leader, and stops it when the node has none. */
    public void leaderKnown(boolean isKnown) {
        timeNanos = nowNanos();
        isRunning = isKnown;
    }

    /** Moves the clock forward to the log's time, {@link Sessions#timeNanos}, if it is behind. */
    public void catchUp(long logTimeNanos) {
        timeNanos = Math.max(nowNanos(), logTimeNanos);
    }
}
