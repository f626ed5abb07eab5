package dev.gyre.testsupport;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A stopwatch for tests which check that an operation does not wait for a timeout. It counts the ticks of a thread, so
 * a pause of the JVM or of the machine counts as one tick. A wait for a slow disk counts in full. It runs slightly
 * slow, so choose a bound clearly below the timeout.
 */
public final class RunningTime implements AutoCloseable {
    private static final long TICK_MILLIS = 100;

    private final AtomicLong ticks = new AtomicLong();
    private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();

    /** Starts the stopwatch. */
    public RunningTime() {
        var unused = ticker.scheduleWithFixedDelay(ticks::incrementAndGet, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the time for which the JVM has run since the start. */
    public Duration elapsed() {
        return Duration.ofMillis(ticks.get() * TICK_MILLIS);
    }

    @Override
    public void close() {
        ticker.close();
    }
}
