package dev.gyre.replica.node;

/**
 * The replicated time as one member continues it: the time of an entry, and what has passed here while the group has been
 * serving.
 *
 * <p>A follower counts from the last entry that it has applied. That is later than the entry was stamped, so its clock is
 * never ahead of real time.
 *
 * <p>Clients cannot keep their sessions alive while the group serves nobody. So the clock stops without a leader, and time
 * that is <em>in doubt</em> counts only up to a tenth of the session timeout between two entries. At the leader, that is
 * the time during which requests go unanswered. At any other member it is all time, because it cannot tell an idle leader
 * from one that hangs.
 */
final class GroupClock {
    /** A client has two thirds of the timeout to spare, which is enough for several such outages in a row. */
    private static final int OUTAGES_PER_SESSION_TIMEOUT = 10;

    private final SteadyClock steady;
    private boolean isRunning;
    private boolean isLeading;
    private int openRequests;
    private boolean hasFailedRequest;
    private long maxDoubtNanos;
    private long doubtNanos;
    private long appliedNanos;
    private long timeNanos;
    private long readAtNanos;

    GroupClock(SteadyClock steady) {
        this.steady = steady;
    }

    SteadyClock steady() {
        return steady;
    }

    long timeNanos() {
        long now = steady.nowNanos();
        long passed = isRunning ? now - readAtNanos : 0;
        if (!isLeading || openRequests > 0 || hasFailedRequest) {
            passed = Math.clamp(maxDoubtNanos - doubtNanos, 0, passed);
            doubtNanos += passed;
        }
        timeNanos += passed;
        readAtNanos = now;
        return timeNanos;
    }

    void setSessionTimeout(long nanos) {
        maxDoubtNanos = nanos / OUTAGES_PER_SESSION_TIMEOUT;
    }

    void leaderKnown(boolean isKnown) {
        timeNanos();
        isRunning = isKnown;
    }

    /** Takes note of whether this member serves as the leader. */
    void setLeading(boolean leads) {
        timeNanos();
        isLeading = leads;
        hasFailedRequest = false;
    }

    void requestBegan() {
        if (openRequests == 0) {
            timeNanos();
        }
        openRequests++;
    }

    /** @param isAnswered false if the client has to try again */
    void requestEnded(boolean isAnswered) {
        if (openRequests == 1) {
            timeNanos();
        }
        openRequests--;
        hasFailedRequest |= !isAnswered;
    }

    /** Takes note of the time of the state. A leader does not go back to its own stamps, but follows a restore. */
    void applied(long stateNanos, boolean isLeader) {
        if (stateNanos != appliedNanos || isLeader) {
            appliedNanos = stateNanos;
            long own = timeNanos();
            timeNanos = isLeader ? Math.max(own, stateNanos) : stateNanos;
            doubtNanos = 0;
            hasFailedRequest = false;
        }
    }
}
