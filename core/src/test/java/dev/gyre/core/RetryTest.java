package dev.gyre.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryTest {
    sealed interface Msg {
        record Unused() implements Msg {}
    }

    private final RpcError timeout = new RpcError(ErrorCode.TIMEOUT, "");
    private final RpcError busy = new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "");
    private final RpcError abort = new RpcError(ErrorCode.ABORT, "");

    private final List<Long> startNanos = new ArrayList<>();

    /** Returns the outcome of an operation that throws the given errors, and then yields the number of attempts. */
    private Outcome<Integer> outcome(Retry retry, RpcError... errors) {
        var calls = new ArrayList<Promise<Integer>>();
        ServiceFactory<Msg, Void> factory = node -> {
            startNanos.clear();
            calls.add(retry.call(node, () -> {
                startNanos.add(node.nowNanos());
                if (startNanos.size() <= errors.length) {
                    throw errors[startNanos.size() - 1];
                }
                return Promise.of(new Outcome.Ok<>(startNanos.size()));
            }));
            return (event, network) -> {};
        };
        Simulation.of(Msg.class, factory).nodes(1).faults(FaultPlan.NONE).run(1, run -> {});
        return calls.getLast().outcome();
    }

    @Test
    void pausesDoubleUpToTheMaximumUntilAnAttemptSucceeds() {
        var retry = Retry.forever().withBackoff(Duration.ofMillis(100), Duration.ofMillis(400));
        assertThat(outcome(retry, timeout, busy, busy, busy, busy).orThrow()).isEqualTo(6);
        assertThat(startNanos.get(1) - startNanos.get(0)).isBetween(50_000_000L, 100_000_000L);
        assertThat(startNanos.get(5) - startNanos.get(4)).isBetween(200_000_000L, 400_000_000L);
    }

    @Test
    void failureIsDefiniteOnlyIfAllAttemptsWere() {
        assertThat(outcome(Retry.upTo(5), busy, abort)).isEqualTo(Outcome.of(abort));
        assertThat(outcome(Retry.upTo(5), timeout, busy, abort)).isEqualTo(Outcome.of(timeout));
        assertThat(outcome(Retry.upTo(2), timeout, busy)).isEqualTo(Outcome.of(timeout));
    }

    @Test
    void conditionChoosesTheErrorsToRetry() {
        assertThat(outcome(Retry.upTo(5).withCondition(RpcError::isDefinite), abort, timeout))
                .isEqualTo(Outcome.of(timeout));
    }

    @Test
    void invalidSettingsAreRefused() {
        assertThatThrownBy(() -> Retry.upTo(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Retry.forever().withBackoff(Duration.ZERO, Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
