package dev.gyre.core;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An immutable policy for repeating an operation until it succeeds.
 *
 * <pre>{@code
 * Promise<Msg> reply = Retry.upTo(5).call(node, () -> network.rpc("n1", new Msg.Vote(), TIMEOUT));
 * }</pre>
 *
 * <p>By default, an attempt is repeated if its outcome is unknown or its error is
 * {@link ErrorCode#TEMPORARILY_UNAVAILABLE}. Several attempts may then take effect, in any order, so the operation must
 * be idempotent. If it is not, use {@link #withCondition} to repeat it only after definite errors.
 *
 * @since 0.4.0
 */
public final class Retry {
    private final long attempts;
    private final long firstPauseNanos;
    private final long maxPauseNanos;
    private final Predicate<? super RpcError> condition;

    private Retry(long attempts, long firstPauseNanos, long maxPauseNanos, Predicate<? super RpcError> condition) {
        this.attempts = attempts;
        this.firstPauseNanos = firstPauseNanos;
        this.maxPauseNanos = maxPauseNanos;
        this.condition = condition;
    }

    /**
     * Returns a policy that makes at most {@code attempts} attempts, including the first.
     *
     * @throws IllegalArgumentException if {@code attempts} is not positive
     */
    public static Retry upTo(long attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException("the number of attempts must be positive, but was " + attempts);
        }
        return new Retry(
                attempts,
                Duration.ofMillis(10).toNanos(),
                Duration.ofSeconds(1).toNanos(),
                error -> !error.isDefinite() || error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE));
    }

    /** Returns a policy without a limit. Its operations accumulate during an outage, so bound how many you start. */
    public static Retry forever() {
        return upTo(Long.MAX_VALUE);
    }

    /**
     * Returns a policy whose pause between attempts doubles from {@code first} to {@code max}; by default from 10 ms to
     * one second. Each pause is shortened at random by up to half, so that competing nodes do not retry in step.
     *
     * @throws IllegalArgumentException if {@code first} is not positive, or is longer than {@code max}
     */
    public Retry withBackoff(Duration first, Duration max) {
        if (!first.isPositive() || first.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    "the first pause must be positive and at most the maximum of " + max + ", but was " + first);
        }
        return new Retry(attempts, first.toNanos(), max.toNanos(), condition);
    }

    /** Returns a policy that repeats an attempt only if {@code isRetried} accepts its error. */
    public Retry withCondition(Predicate<? super RpcError> isRetried) {
        return new Retry(attempts, firstPauseNanos, maxPauseNanos, isRetried);
    }

    /**
     * Runs an operation under this policy. Call this on the node's thread.
     *
     * @param attempt starts one attempt; an {@link RpcError} that it throws is the outcome of that attempt
     * @return a promise of the first success. Without one, the outcome is that of the last unknown attempt, which may
     *     have taken effect whatever later attempts report. It is {@link Outcome.Failed} only if all attempts were.
     */
    public <T> Promise<T> call(NodeContext<?, ?> node, Supplier<Promise<T>> attempt) {
        var call = new Call<>(node, attempt);
        call.startAfter(Promise.of(new Outcome.Ok<>(Duration.ZERO)));
        return call.result;
    }

    /** The attempts of one operation. They are not chained, so their number affects neither memory nor the stack. */
    private final class Call<T> {
        final Promise<T> result = new Promise<>();
        private final NodeContext<?, ?> node;
        private final Supplier<Promise<T>> attempt;
        private long remaining = attempts;
        private long pauseNanos = firstPauseNanos;
        private @Nullable Outcome<T> unknown;

        Call(NodeContext<?, ?> node, Supplier<Promise<T>> attempt) {
            this.node = node;
            this.attempt = attempt;
        }

        void startAfter(Promise<Duration> pause) {
            remaining--;
            pause.then(elapsed -> attempt.get()).whenDone(outcome -> {
                switch (outcome) {
                    case Outcome.Ok<T> ok -> result.complete(ok);
                    case Outcome.Failed<T>(var error) -> retryOrEnd(error, unknown == null ? outcome : unknown);
                    case Outcome.Unknown<T>(var error) -> {
                        unknown = outcome;
                        retryOrEnd(error, outcome);
                    }
                }
            });
        }

        private void retryOrEnd(RpcError error, Outcome<T> overall) {
            if (remaining == 0 || !condition.test(error)) {
                result.complete(overall);
                return;
            }
            var pause = Duration.ofNanos(pauseNanos - node.random().nextLong(pauseNanos / 2 + 1));
            pauseNanos += Math.min(pauseNanos, maxPauseNanos - pauseNanos);
            startAfter(node.timers().delay(pause));
        }
    }
}
