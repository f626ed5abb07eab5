package dev.gyre.bench.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * A generator of writes that records their latencies.
 *
 * <p>A {@linkplain #closedLoop closed loop} finds the throughput, but understates stalls: while the cluster stands
 * still, the client stops sending, so only a few writes notice. At a {@linkplain #fixedRate fixed rate}, each write has
 * a scheduled time from which its latency counts, even if the client can send it only later.
 *
 * <p>One thread calls the methods. Outcomes may arrive on any thread.
 */
public final class LoadDriver {
    /** The maximum number of open writes. It bounds the client's memory when a cluster falls behind a fixed rate. */
    public static final int MAX_OPEN = 4096;

    /** The longest time between two looks at the clock, and the time between two writes of a probe. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int SIGNIFICANT_DIGITS = 3;

    private final Writer writer;
    private final LongSupplier clock;
    private final Thread thread = Thread.currentThread();
    private long sent;
    private long acknowledged;
    private String lastFailure = "none";

    /**
     * The outcome of one period of load.
     *
     * @param nanos the time from the start until the last outcome
     * @param silenceNanos the longest time without an acknowledgement
     * @param latencies the latencies of all writes in nanoseconds, including those that failed
     */
    record Result(long acknowledged, long failed, long nanos, long silenceNanos, Histogram latencies) {}

    LoadDriver(Writer writer, LongSupplier nanoClock) {
        this.writer = writer;
        this.clock = nanoClock;
    }

    /** Returns the number of writes that have been started. */
    synchronized long sent() {
        return sent;
    }

    /** Returns the number of writes that have been acknowledged. */
    synchronized long acknowledged() {
        return acknowledged;
    }

    /** Returns the reason of the last write that failed. */
    synchronized String lastFailure() {
        return lastFailure;
    }

    /** Keeps a number of writes open. Each acknowledgement starts the next write, on the thread that reports it. */
    Result closedLoop(int outstanding, Duration length) {
        return closedLoop(outstanding, length, () -> true);
    }

    /** Runs a closed loop for at least the given time, and then until a condition holds. */
    Result closedLoop(int outstanding, Duration length, BooleanSupplier mayEnd) {
        var period = new Period(elapsed -> elapsed < length.toNanos() || !mayEnd.getAsBoolean());
        while (period.chains.test(period.elapsed())) {
            // Failed writes are replaced only here, so that a client that fails at once does not recurse.
            for (int missing = outstanding - period.open(); missing > 0; missing--) {
                period.send(clock.getAsLong());
            }
            writer.idle(TICK_NANOS);
        }
        return period.finish();
    }

    /** Starts writes at even intervals, whether or not the earlier ones have been answered. */
    Result fixedRate(int perSecond, Duration length) {
        return fixedRate(perSecond, length, () -> true);
    }

    /** Writes at a fixed rate for at least the given time, and then until a condition holds. */
    Result fixedRate(int perSecond, Duration length, BooleanSupplier mayEnd) {
        boolean isEndKnown = mayEnd.getAsBoolean();
        var period = new Period(elapsed -> false);
        long count = length.toMillis() * perSecond / 1000;
        for (long i = 0; i < count; i++) {
            long due = TimeUnit.SECONDS.toNanos(i) / perSecond;
            for (long early = due - period.elapsed(); early > 0; early = due - period.elapsed()) {
                writer.idle(early);
            }
            await(() -> period.open() < MAX_OPEN);
            period.send(period.start + due);
            if (!isEndKnown) {
                // All writes that are due by the end are sent, or a stall just before it would go unnoticed.
                isEndKnown = mayEnd.getAsBoolean();
                count = Math.max(count, Math.max(i + 2, period.elapsed() * perSecond / TimeUnit.SECONDS.toNanos(1)));
            }
        }
        return period.finish();
    }

    /** Sends one write at a time until one is acknowledged. */
    void writeOnce() {
        var period = new Period(elapsed -> false);
        await(() -> {
            if (period.open() == 0 && !period.hasSucceeded()) {
                period.send(clock.getAsLong());
            }
            return period.hasSucceeded();
        });
    }

    /**
     * Starts a write at every tick until one is acknowledged, so that the wait does not depend on the timeout of a
     * write that is lost. The other writes may remain open.
     */
    void probe() {
        var period = new Period(elapsed -> false);
        await(() -> {
            if (!period.hasSucceeded() && period.elapsed() >= period.started() * TICK_NANOS) {
                period.send(clock.getAsLong());
            }
            return period.hasSucceeded();
        });
    }

    private void await(BooleanSupplier condition) {
        long start = clock.getAsLong();
        while (!condition.getAsBoolean()) {
            if (clock.getAsLong() - start > 2 * Client.TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        "the cluster has stopped acknowledging writes; last failure: " + lastFailure());
            }
            writer.idle(TICK_NANOS);
        }
    }

    /** The writes of one call of the driver. Its counters are guarded by the driver's monitor. */
    private final class Period {
        private final long start = clock.getAsLong();
        private final LongPredicate chains;
        private final Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);
        private int open;
        private long succeeded;
        private long failed;
        private long lastOutcome = start;
        private long lastAcknowledgement = start;
        private long silenceNanos;

        /** Creates a period in which an acknowledgement starts another write if the elapsed time passes a test. */
        Period(LongPredicate chains) {
            this.chains = chains;
        }

        long elapsed() {
            return clock.getAsLong() - start;
        }

        int open() {
            synchronized (LoadDriver.this) {
                return open;
            }
        }

        long started() {
            synchronized (LoadDriver.this) {
                return open + succeeded + failed;
            }
        }

        boolean hasSucceeded() {
            synchronized (LoadDriver.this) {
                return succeeded > 0;
            }
        }

        void send(long due) {
            long number;
            synchronized (LoadDriver.this) {
                open++;
                number = sent++;
            }
            writer.write(number, new Write(due));
        }

        Result finish() {
            await(() -> open() == 0);
            synchronized (LoadDriver.this) {
                return new Result(
                        succeeded,
                        failed,
                        lastOutcome - start,
                        Math.max(silenceNanos, lastOutcome - lastAcknowledgement),
                        latencies);
            }
        }

        private final class Write implements Writer.Completion {
            private final long due;

            Write(long due) {
                this.due = due;
            }

            @Override
            public void acknowledged() {
                long now = clock.getAsLong();
                long next;
                synchronized (LoadDriver.this) {
                    record(now);
                    silenceNanos = Math.max(silenceNanos, now - lastAcknowledgement);
                    lastAcknowledgement = Math.max(lastAcknowledgement, now);
                    acknowledged++;
                    succeeded++;
                    if (!chains.test(now - start)) {
                        open--;
                        if (succeeded == 1) {
                            LockSupport.unpark(thread); // It may be timing the first acknowledgement.
                        }
                        return;
                    }
                    next = sent++;
                }
                writer.write(next, new Write(now));
            }

            @Override
            public void failed(String reason) {
                synchronized (LoadDriver.this) {
                    record(clock.getAsLong());
                    open--;
                    failed++;
                    lastFailure = reason;
                }
            }

            private void record(long now) {
                latencies.recordValue(now - due);
                lastOutcome = now;
            }
        }
    }
}
