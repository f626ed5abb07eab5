package dev.gyre.stream.testing;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.operator.CallTimers;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Stand-ins for the service that a {@link dev.gyre.stream.Stream#mapAsync mapAsync} calls. Their latency is measured by the
 * clock of the calling worker, and they complete on its thread. A simulation, such as that of {@link JobKit}, therefore
 * stays deterministic and does not wait for them.
 *
 * <pre>{@code
 * Billing billing = order -> SimulatedCalls.answerAfter(
 *         Duration.ofMillis(order.cents() / 20), () -> new Invoice(order.id(), order.cents()));
 * }</pre>
 */
public final class SimulatedCalls {
    private SimulatedCalls() {}

    /**
     * Returns a future that completes after {@code latency} with the result of {@code answer}, or with the exception that
     * it throws. It never completes if the worker stops first.
     *
     * @throws IllegalArgumentException if {@code latency} is negative
     * @throws IllegalStateException if the caller is neither the function of a {@code mapAsync}, nor a callback of another
     *     simulated call
     */
    public static <T> CompletableFuture<T> answerAfter(Duration latency, Callable<? extends T> answer) {
        if (latency.isNegative()) {
            throw new IllegalArgumentException("answerAfter: the latency must not be negative, but was " + latency);
        }
        var future = new CompletableFuture<T>();
        CallTimers.after(EventTime.nanos(latency), () -> {
            try {
                future.complete(answer.call());
            } catch (Exception e) {
                future.completeExceptionally(e);
            }
        });
        return future;
    }
}
