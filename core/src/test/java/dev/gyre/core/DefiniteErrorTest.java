package dev.gyre.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.StreamCluster;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors with a service's own codes, on their way through two nodes to a client. */
class DefiniteErrorTest {
    private static final ErrorCode OVERDRAWN = new ErrorCode(1001);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    sealed interface Msg {
        record Withdraw(boolean declared) implements Msg {}
    }

    /** Node n2 refuses, n1 passes the error on by throwing it, and n0 by replying with it. */
    private static void step(Event<Msg, Void> event, Network<Msg> network) {
        if (!(event instanceof Event.Received<Msg, Void>(var message))) {
            return;
        }
        switch (network.nodeId()) {
            case "n0" ->
                network.rpc("n1", message.payload(), TIMEOUT)
                        .whenDone(outcome -> network.reply(message, errorOf(outcome)));
            case "n1" ->
                network.rpc("n2", message.payload(), TIMEOUT)
                        .whenDone(outcome -> network.reply(message, outcome.orThrow()));
            default -> {
                if (message.payload().equals(new Msg.Withdraw(true))) {
                    throw RpcError.definite(OVERDRAWN, "the balance is too low");
                }
                throw new RpcError(OVERDRAWN, "the balance is too low");
            }
        }
    }

    private static RpcError errorOf(Outcome<Msg> outcome) {
        return switch (outcome) {
            case Outcome.Ok<Msg> ok -> throw new AssertionError(ok);
            case Outcome.Failed<Msg>(var error) -> error;
            case Outcome.Unknown<Msg>(var error) -> error;
        };
    }

    private static void assertRefusal(Outcome<Msg> outcome, boolean isDeclared) {
        assertThat(outcome).isInstanceOf(isDeclared ? Outcome.Failed.class : Outcome.Unknown.class);
        assertThat(errorOf(outcome).code()).isEqualTo(OVERDRAWN);
        assertThat(errorOf(outcome).text()).isEqualTo("the balance is too low");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void declarationReachesALocalClient(boolean isDeclared) {
        try (var host = LocalHost.of(3)) {
            host.<Msg, Void>startAll(Msg.class, node -> DefiniteErrorTest::step);

            assertRefusal(
                    host.client(Msg.class)
                            .call("n0", new Msg.Withdraw(isDeclared), TIMEOUT)
                            .join(),
                    isDeclared);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void declarationReachesASimulatedClient(boolean isDeclared) {
        var outcomes = new ArrayList<Outcome<Msg>>();
        Simulation.<Msg, Void>of(Msg.class, node -> DefiniteErrorTest::step)
                .nodes(3)
                .faults(FaultPlan.NONE)
                .sweep(
                        1,
                        1,
                        run -> run.client()
                                .call("n0", new Msg.Withdraw(isDeclared), TIMEOUT)
                                .whenDone(outcomes::add));

        assertThat(outcomes).isNotEmpty().allSatisfy(outcome -> assertRefusal(outcome, isDeclared));
    }

    @Test
    void onlyADeclaredErrorHasTheFieldInItsLine() {
        try (var cluster = StreamCluster.<Msg, Void>start(3, Msg.class, node -> DefiniteErrorTest::step)) {
            assertThat(cluster.call("n0", "{\"type\":\"withdraw\",\"declared\":true}")
                            .toString())
                    .endsWith("\"code\":1001,\"text\":\"the balance is too low\",\"definite\":true}");
            assertThat(cluster.call("n0", "{\"type\":\"withdraw\",\"declared\":false}")
                            .toString())
                    .endsWith("\"code\":1001,\"text\":\"the balance is too low\"}");
            assertThat(cluster.call("n0", "{\"type\":\"unknown\"}").has("definite"))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 13})
    void timeoutAndCrashAreNeverDefinite(int code) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RpcError.definite(new ErrorCode(code), ""))
                .withMessageContaining("cannot be definite");
        assertThat(new ErrorBody(code, "", true, null).toError().isDefinite()).isFalse();
    }

    @Test
    void definiteCodeStaysDefiniteWhateverTheSenderClaims() {
        assertThat(new ErrorBody(ErrorCode.ABORT.value(), "", false, null)
                        .toError()
                        .isDefinite())
                .isTrue();
    }
}
