package dev.gyre.replica.node;

/**
 * The replicated time as one member continues it: the time of an entry, and what has passed here while the group has had
 * a leader.
 *
 * <p>A follower counts from the last entry that it has applied. That is later than the entry was stamped, so its clock is
 * never ahead of real time, and when it becomes the leader it loses almost nothing.
 */
final class GroupClock {
    private final SteadyClock steady;
    private boolean isRunning;
    private long appliedNanos;
    private long timeNanos;
    private long readAtNanos;

    GroupClock(SteadyClock steady) {
        this.steady = steady;
    }

    long timeNanos() {
        long now = steady.nowNanos();
        if (isRunning) {
            timeNanos += now - readAtNanos;
        }
        readAtNanos = now;
        return timeNanos;
    }

    void leaderKnown(boolean isKnown) {
        timeNanos();
        isRunning = isKnown;
    }

    /** Takes note of the time of the state. A leader does not go back to its own stamps, but follows a restore. */
    void applied(long stateNanos, boolean isLeader) {
        if (stateNanos != appliedNanos) {
            appliedNanos = stateNanos;
            long own = timeNanos();
            timeNanos = isLeader ? Math.max(own, stateNanos) : stateNanos;
        }
    }
}
