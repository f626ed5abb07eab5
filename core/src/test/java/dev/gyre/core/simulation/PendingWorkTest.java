package dev.gyre.core.simulation;

import static dev.gyre.core.simulation.Probed.SECOND;
import static dev.gyre.core.simulation.Probed.answering;
import static dev.gyre.core.simulation.Probed.cluster;
import static dev.gyre.core.simulation.Probed.ping;
import static dev.gyre.core.simulation.Probed.silent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.Probed.Msg;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a run drops none of the scenario's assertions. */
class PendingWorkTest {
    private static final Duration DAY = Duration.ofDays(1);

    private static void fail() {
        throw new AssertionError("the assertion ran");
    }

    private static void assertFails(Scenario<Msg> scenario) {
        assertThatThrownBy(() -> silent().run(1, scenario))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("the assertion ran");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 86_400})
    void callbackOfACallWithALongTimeoutRuns(int seconds) {
        var timeout = Duration.ofSeconds(seconds);

        assertFails(run -> run.whenSettled(() -> ping(run, "n0", timeout).whenDone(outcome -> fail())));
        assertFails(run -> ping(run, "n0", timeout.plusSeconds(20)).whenDone(outcome -> fail()));
    }

    @Test
    void checksWaitForASlowReplyToAFinalRequest() {
        var slow = cluster(node -> message -> node.network()
                .rpc("n1", new Msg.Pong(), Duration.ofSeconds(20))
                .whenDone(outcome -> node.network().reply(message, new Msg.Pong())));

        slow.faults(FaultPlan.NONE)
                .run(
                        1,
                        run -> run.whenSettled(() -> {
                            run.inject(new Fault.Crash("n1"));
                            var reply = ping(run, "n0", Duration.ofSeconds(30));
                            run.check(() -> assertThat(reply.outcome()).isEqualTo(new Outcome.Ok<>(new Msg.Pong())));
                        }));
    }

    @Test
    void whatIsRegisteredLateStillRuns() {
        assertFails(run -> run.check(() -> run.check(PendingWorkTest::fail)));
        assertFails(run -> run.check(() -> ping(run, "n0", SECOND).whenDone(outcome -> fail())));
        assertFails(run -> run.whenSettled(() -> run.whenSettled(PendingWorkTest::fail)));
        assertFails(run -> run.whenSettled(() -> run.every(SECOND, PendingWorkTest::fail)));
        assertFails(run -> run.after(DAY, PendingWorkTest::fail));
        assertFails(run ->
                run.after(Duration.ofSeconds(50), () -> ping(run, "n0", SECOND).whenDone(outcome -> fail())));
        assertFails(run -> run.after(DAY, () -> run.check(PendingWorkTest::fail)));
    }

    @Test
    void actionBeyondTheEndRunsAfterTheChecks() {
        var order = new ArrayList<String>();

        silent().run(1, run -> {
            run.after(Duration.ofSeconds(40), () -> order.add("action"));
            run.check(() -> order.add("check"));
        });

        assertThat(order).containsExactly("check", "action");
    }

    private static void pingForEver(SimulationRun<Msg> run) {
        ping(run, "n0", SECOND).whenDone(outcome -> run.after(SECOND, () -> pingForEver(run)));
    }

    @Test
    void finalRequestThatIsRetriedForEverFailsTheRun() {
        assertThatThrownBy(() -> silent().run(1, run -> run.whenSettled(() -> pingForEver(run))))
                .hasMessageContainingAll("the final requests do not end", "run.finish()");
    }

    @Test
    void endlessLoopOfServedRequestsFailsTheRun() {
        Scenario<Msg> watching = run -> run.whenSettled(() -> pingForEver(run));

        assertThatThrownBy(() -> answering().run(1, watching)).hasMessageContaining("the final requests do not end");
    }

    @Test
    void clientThatPollsFromTheStartHardlyProlongsTheRun() {
        var report = silent().run(1, PendingWorkTest::pingForEver);

        assertThat(report.simulated()).isBetween(Duration.ofSeconds(16), Duration.ofSeconds(21));
    }

    @Test
    void finishAbandonsOpenCalls() {
        var report = silent().run(
                        1,
                        run -> run.whenSettled(() -> {
                            ping(run, "n0", DAY).whenDone(outcome -> fail());
                            run.finish();
                        }));

        assertThat(report.simulated()).isEqualTo(Duration.ofSeconds(11));
    }

    @Test
    void sweepWithoutSeedsIsRefused() {
        assertThatThrownBy(() -> silent().sweep(100, 0, run -> {})).hasMessageContaining("at least 1, but was 0");
        assertThatThrownBy(() -> silent().seeds(List.of()).test(run -> {})).hasMessageContaining("at least 1");
    }

    @Test
    void runRefusesFaultsAndActionsBeyondTheChaosPhase() {
        var late = FaultPlan.NONE.with(Duration.ofSeconds(10), new Fault.Crash("n0"));

        assertThatThrownBy(() -> silent().faults(late).run(1, run -> {}))
                .hasMessageContaining("Crash[node=n0] would never be injected");
        assertThatThrownBy(() -> silent().run(1, run -> run.every(DAY, () -> {})))
                .hasMessageContaining("would never run");
    }
}
