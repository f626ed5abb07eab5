package dev.gyre.bench.capture;

import java.math.BigDecimal;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The consumer of a contender's changes. It times all but the first tenth, which warms the JVM up. */
final class Tally {
    private final long expected;
    private final CountDownLatch done = new CountDownLatch(1);
    private long count;
    private long sum;
    private long warmNanos;
    private long endNanos;

    Tally(long expected) {
        this.expected = expected;
    }

    /** Counts a change by the values of its row. One thread at a time calls this method. */
    void add(long id, String customer, BigDecimal amount) {
        sum += id + customer.length() + amount.longValue();
        count++;
        if (count == expected / 10) {
            warmNanos = System.nanoTime();
        } else if (count == expected) {
            endNanos = System.nanoTime();
            done.countDown();
        }
    }

    /** Waits for all changes, and prints their rate per second and their checksum. */
    void report() throws InterruptedException {
        if (!done.await(10, TimeUnit.MINUTES)) {
            throw new IllegalStateException("only " + count + " of " + expected + " changes have arrived");
        }
        long timed = expected - expected / 10;
        System.out.println("result " + timed * 1e9 / (endNanos - warmNanos) + " " + sum);
    }
}
