package dev.gyre.raft;

/**
 * How fast the service around takes what a group hands it: the mean of its last rounds. It says how much to hand on at a time, so that one which needs long for an entry keeps the node neither from its
 * heartbeats nor from refusing what is too much; and how long what waits will take.
 */
final class ApplyRate {
    /** A round of slow events is over after this long, as a host's turn of slow messages is. */
    private static final long ROUND_MIN_NANOS = 1_000_000;

    /** Or when it has taken as long as all else since the last one, so that neither starves; but not longer than this part of the time between two heartbeats. */
    private static final int ROUNDS_A_HEARTBEAT = 4;

    /** For an event, before any was taken: code that runs for the first time is slow, and a short round costs little. */
    private static final long FIRST_NANOS = 50_000;

    /** A round changes the mean by this part of the difference: a pause of the process is forgotten after a few. */
    private static final int ROUNDS_A_MEAN = 4;

    private final long roundMaxNanos;
    /** What the node did besides, between the last two rounds of a backlog. */
    private long elsewhereNanos;

    /** Means of the last rounds. Their quotient weighs a round by its events: one event that was held up must not make the next rounds short. */
    private double roundTookNanos = FIRST_NANOS;

    private double roundEvents = 1;
    private long eventNanos = FIRST_NANOS;
    /** With all else that the node does between two rounds of a backlog. */
    private long backlogEventNanos = FIRST_NANOS;

    private long lastEndNanos;
    private boolean isBacklog;

    ApplyRate(long heartbeatNanos) {
        this.roundMaxNanos = Math.max(ROUND_MIN_NANOS, heartbeatNanos / ROUNDS_A_HEARTBEAT);
    }

    /** How many events to hand on at a time, if so many groups of the node have more than that; 1 at least. */
    int roundMax(int groups) {
        long roundNanos = Math.clamp(elsewhereNanos, ROUND_MIN_NANOS, roundMaxNanos);
        return Math.clamp(roundNanos / Math.max(1, groups) / Math.max(1, eventNanos), 1, Integer.MAX_VALUE);
    }

    /** Whether a few events take all the time that a turn has for messages. */
    boolean isSlow() {
        return eventNanos > 2 * FIRST_NANOS;
    }

    /**
     * A round was taken.
     *
     * @param count its events, at least one
     * @param isMore whether more waited then
     */
    void taken(int count, long begunNanos, long endNanos, boolean isMore) {
        roundTookNanos += (endNanos - begunNanos - roundTookNanos) / ROUNDS_A_MEAN;
        roundEvents += (count - roundEvents) / ROUNDS_A_MEAN;
        eventNanos = Math.round(roundTookNanos / roundEvents);
        elsewhereNanos = isBacklog ? begunNanos - lastEndNanos : 0;
        backlogEventNanos = isBacklog ? mean(backlogEventNanos, (endNanos - lastEndNanos) / count) : eventNanos;
        lastEndNanos = endNanos;
        isBacklog = isMore;
    }

    private static long mean(long before, long latest) {
        return before + (latest - before) / ROUNDS_A_MEAN;
    }

    /** How long so many events will take. */
    long expectedNanos(long events) {
        return events * Math.max(eventNanos, backlogEventNanos);
    }
}
