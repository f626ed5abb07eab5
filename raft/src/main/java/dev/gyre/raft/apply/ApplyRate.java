package dev.gyre.raft.apply;

/**
 * A moving average of the time that the enclosing service needs per event. It sizes the rounds of delivery, so that a
 * slow state machine delays neither heartbeats nor refusals, and it estimates how long a backlog will take.
 *
 * <p>A round may last as long as the node's other work since the previous round, so that neither starves. It may always
 * last a millisecond, and otherwise no more than a quarter of the heartbeat interval.
 */
final class ApplyRate {
    /** The same time that a host allows for the messages of one turn. */
    private static final long ROUND_MIN_NANOS = 1_000_000;

    private static final int ROUNDS_PER_HEARTBEAT = 4;

    /** The estimate per event before any is measured. Cold code is slow, and a round that is too short costs little. */
    private static final long INITIAL_EVENT_NANOS = 50_000;

    /** Each round moves an average by this part of the difference, so a pause is forgotten after a few rounds. */
    private static final int SMOOTHING_ROUNDS = 4;

    private final long roundMaxNanos;

    /** The time that the node spent on other work between the last two rounds of a backlog. */
    private long otherWorkNanos;

    // Duration and size are averaged separately, which weights each round by its size. One delayed event in a round of
    // its own must not shorten the following rounds.
    private double meanRoundNanos = INITIAL_EVENT_NANOS;
    private double meanRoundEvents = 1;

    private long eventNanos = INITIAL_EVENT_NANOS;

    /** The time per event including the node's other work between the rounds of a backlog. */
    private long backlogEventNanos = INITIAL_EVENT_NANOS;

    /** The time per round for which the service has held delivery. It slows a backlog, but does not shorten rounds. */
    private double meanHeldNanos;

    private long lastEndNanos;
    private boolean isBacklogged;

    ApplyRate(long heartbeatNanos) {
        this.roundMaxNanos = Math.max(ROUND_MIN_NANOS, heartbeatNanos / ROUNDS_PER_HEARTBEAT);
    }

    /** Returns the number of events for the next round, at least 1. The backlogged groups of a node share the time. */
    int roundMax(int backloggedGroups) {
        long roundNanos = Math.clamp(otherWorkNanos, ROUND_MIN_NANOS, roundMaxNanos);
        return Math.clamp(roundNanos / Math.max(1, backloggedGroups) / Math.max(1, eventNanos), 1, Integer.MAX_VALUE);
    }

    /** Returns whether a few events use up the time that a turn allows for messages. */
    boolean isSlow() {
        return eventNanos > 2 * INITIAL_EVENT_NANOS;
    }

    /**
     * Records a round that the service has processed.
     *
     * @param count the number of its events, at least 1
     * @param hasMore whether more events were waiting when it ended
     */
    void recordRound(int count, long startNanos, long endNanos, boolean hasMore) {
        meanRoundNanos += (endNanos - startNanos - meanRoundNanos) / SMOOTHING_ROUNDS;
        meanRoundEvents += (count - meanRoundEvents) / SMOOTHING_ROUNDS;
        meanHeldNanos -= meanHeldNanos / SMOOTHING_ROUNDS;
        eventNanos = Math.round(meanRoundNanos / meanRoundEvents);
        otherWorkNanos = isBacklogged ? startNanos - lastEndNanos : 0;
        backlogEventNanos = isBacklogged ? smooth(backlogEventNanos, (endNanos - lastEndNanos) / count) : eventNanos;
        lastEndNanos = endNanos;
        isBacklogged = hasMore;
    }

    /** Records that the service has held delivery, which counts as work on the last round. */
    void recordHold(long nanos) {
        meanHeldNanos += (double) nanos / SMOOTHING_ROUNDS;
    }

    private static long smooth(long mean, long sample) {
        return mean + (sample - mean) / SMOOTHING_ROUNDS;
    }

    /** Returns the estimated time to deliver the given number of events. */
    long expectedNanos(long events) {
        return events * Math.max(eventNanos + Math.round(meanHeldNanos / meanRoundEvents), backlogEventNanos);
    }
}
