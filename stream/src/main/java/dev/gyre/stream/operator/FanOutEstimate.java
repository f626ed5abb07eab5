package dev.gyre.stream.operator;

import dev.gyre.stream.exchange.Batch;

/** How many records a receiver is sent for each that a stage takes, as it has been of late: a line has many words, a filter passes few, and a receiver may have no keys that come. */
final class FanOutEstimate {
    /** What was longer ago than so many records counts half. */
    private static final int HORIZON = 4 * Batch.CAPACITY;

    private long taken = 1;
    private long given = 1;
    private long before;

    /**
     * How many records to take, so that about as many come of them as there is room for.
     *
     * @param more records that were taken since this was asked last; 0: nobody knows
     * @param givenInAll how many have come of those that were taken ever
     */
    int mostAfter(int more, long givenInAll, int room) {
        if (more > 0) {
            taken += more;
            given += givenInAll - before;
        }
        before = givenInAll;
        while (taken > HORIZON) {
            taken /= 2;
            given = (given + 1) / 2;
        }
        return Math.clamp(taken * room / given, 1, Batch.CAPACITY);
    }
}
