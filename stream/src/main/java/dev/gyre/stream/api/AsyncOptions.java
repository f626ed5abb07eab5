package dev.gyre.stream.api;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The settings of {@link dev.gyre.stream.Stream#mapAsync(String, AsyncOptions, Function) mapAsync}. By default a failed
 * call is not repeated, and results keep the order of their records.
 *
 * <pre>{@code
 * AsyncOptions options = AsyncOptions.of(100, Duration.ofSeconds(5))
 *         .withRetries(3, Duration.ofMillis(100))
 *         .unordered();
 * }</pre>
 *
 * <p>Instances are immutable: the methods that change a setting return a new one. All settings may change between two
 * runs of a durable job.
 *
 * @since 0.3.0
 */
public final class AsyncOptions {
    /** The delay between two attempts stops doubling here, so that a call resumes soon after an outage. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private final int maxCalls;
    private final Duration timeout;
    private final int retries;
    private final Duration firstDelay;
    private final Predicate<? super Throwable> isRetriable;
    private final boolean isOrdered;

    private AsyncOptions(
            int maxCalls,
            Duration timeout,
            int retries,
            Duration firstDelay,
            Predicate<? super Throwable> isRetriable,
            boolean isOrdered) {
        this.maxCalls = maxCalls;
        this.timeout = timeout;
        this.retries = retries;
        this.firstDelay = firstDelay;
        this.isRetriable = isRetriable;
        this.isOrdered = isOrdered;
    }

    /**
     * Returns options without retries, and with results in order.
     *
     * @param maxCalls the most calls of each worker that may be outstanding, including those that wait for a retry
     * @param timeout the time allowed for each attempt, by the node's clock
     * @throws IllegalArgumentException if {@code maxCalls} or {@code timeout} is not positive
     */
    public static AsyncOptions of(int maxCalls, Duration timeout) {
        if (maxCalls < 1) {
            throw new IllegalArgumentException("the number of calls must be at least 1, but was " + maxCalls);
        }
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("the timeout must be positive, but was " + timeout);
        }
        return new AsyncOptions(maxCalls, timeout, 0, Duration.ZERO, failure -> true, true);
    }

    /**
     * Repeats a call that fails or times out. A record fails with the exception of its last attempt. A
     * {@link PermanentFailure} is never retried. The attempts are counted anew after a restart or a rescale.
     *
     * @param count the most attempts after the first
     * @param delay the wait before the first retry. It doubles for each further one until it has reached a minute
     * @throws IllegalArgumentException if {@code count} or {@code delay} is negative
     */
    public AsyncOptions withRetries(int count, Duration delay) {
        if (count < 0 || delay.isNegative()) {
            throw new IllegalArgumentException(
                    "the number of retries and their delay must not be negative, but were " + count + " and " + delay);
        }
        return new AsyncOptions(maxCalls, timeout, count, delay, isRetriable, isOrdered);
    }

    /**
     * Limits the {@linkplain #withRetries retries} to the failures that match {@code predicate}.
     *
     * @param predicate called on the threads of all workers, with the exception of an attempt or a
     *     {@link java.util.concurrent.TimeoutException}
     */
    public AsyncOptions retryingIf(Predicate<? super Throwable> predicate) {
        return new AsyncOptions(maxCalls, timeout, retries, firstDelay, predicate, isOrdered);
    }

    /**
     * Emits each result as soon as it is there, so that a slow call does not hold back the others. The results of one
     * key may then change places too. The watermark still waits for the slow call, so no result is late.
     */
    public AsyncOptions unordered() {
        return new AsyncOptions(maxCalls, timeout, retries, firstDelay, isRetriable, false);
    }

    /** Returns the most calls of each worker that may be outstanding. */
    public int maxCalls() {
        return maxCalls;
    }

    /** Returns the time allowed for each attempt. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns whether results keep the order of their records. */
    public boolean isOrdered() {
        return isOrdered;
    }

    /**
     * Returns the wait before the next attempt, or nothing if there is none.
     *
     * @param attempts the number of attempts that have failed
     * @param failure the exception of the last one
     */
    public Optional<Duration> retryDelay(int attempts, Throwable failure) {
        if (attempts > retries || !isRetriable.test(failure)) {
            return Optional.empty();
        }
        var delay = firstDelay;
        for (int i = 1; i < attempts && delay.isPositive() && delay.compareTo(MAX_DELAY) < 0; i++) {
            delay = Collections.min(List.of(delay.multipliedBy(2), MAX_DELAY));
        }
        return Optional.of(delay);
    }
}
