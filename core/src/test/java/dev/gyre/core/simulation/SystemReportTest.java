package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the report of a system whose gateway acknowledges an order, charges it later, and charges it again after a timeout. */
@EveryCommit
class SystemReportTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int ORDERS = 40;
    private static final String SLOW = "order7";

    sealed interface Msg {}

    record Buy(String order) implements Msg {}

    record Charge(String order) implements Msg {}

    record Done() implements Msg {}

    private record Gateway(NodeContext<Msg, Void> node) implements Service<Msg, Void> {
        @Override
        public void step(Event<Msg, Void> event, Network<Msg> network) {
            if (event instanceof Event.Received<Msg, Void>(var message) && message.payload() instanceof Buy buy) {
                network.reply(message, new Done());
                node.timers().delay(SECOND).whenOk(elapsed -> charge(buy.order(), network));
            }
        }

        private void charge(String order, Network<Msg> network) {
            network.rpc("bank", new Charge(order), SECOND).whenDone(outcome -> {
                if (outcome instanceof Outcome.Unknown) {
                    charge(order, network);
                }
            });
        }
    }

    /** Does not answer the first charge of one order. */
    private static final class Bank implements Service<Msg, Void> {
        final List<String> charges = new ArrayList<>();

        @Override
        public void step(Event<Msg, Void> event, Network<Msg> network) {
            if (event instanceof Event.Received<Msg, Void>(var message) && message.payload() instanceof Charge charge) {
                if (!charge.order().equals(SLOW) || charges.contains(SLOW)) {
                    network.reply(message, new Done());
                }
                charges.add(charge.order());
            }
        }
    }

    private static SimulatedHistory<String, Msg> buy(SimulationRun<Msg> run) {
        var client = run.client();
        var history = run.<String, Msg>history();
        for (int i = 0; i < ORDERS; i++) {
            var order = "order" + i;
            run.after(
                    Duration.ofMillis(100L * (i + 1)),
                    () -> history.record(order, client.call("gateway0", new Buy(order), SECOND)));
        }
        return history;
    }

    private static List<String> charges(SimulationRun<Msg> run) {
        return run.service("bank", Bank.class).charges;
    }

    /** Returns the steps of the report of a run that is not shrunk, so that the selection has to find them among all orders. */
    private static String steps(FaultPlan faults, Scenario<Msg> scenario) {
        var system = Simulation.of(SimulatedRole.<Msg, Void>of("gateway", Msg.class, Gateway::new)
                        .nodes(1))
                .with(SimulatedRole.<Msg, Void>stub("bank", Msg.class, node -> new Bank()))
                .chaos(Duration.ofSeconds(10))
                .faults(faults)
                .seeds(List.of(1L))
                .shrinkRuns(0);
        var report = assertThrows(SimulationFailure.class, () -> system.test(scenario))
                .getMessage();
        var steps = report.substring(report.indexOf("Shrunk from"));
        assertThat(steps.lines().filter(line -> line.startsWith("#", 2))).hasSizeLessThanOrEqualTo(30);
        return steps;
    }

    @Test
    void reportFollowsTheOperationBeyondItsReply() {
        var steps = steps(
                FaultPlan.NONE,
                run -> buy(run).checkEach(it -> assertThat(
                                charges(run).stream().filter(it.input()::equals).count())
                        .isOne()));

        assertThat(steps)
                .containsSubsequence(
                        "► ",
                        "gateway0: buy {order: \"order7\"} from c1",
                        "bank: charge {order: \"order7\"} from gateway0",
                        "a call to bank times out: charge {order: \"order7\"}  (repeats a request of #",
                        "sends charge {order: \"order7\"} to bank  at SystemReportTest.java:",
                        "bank: charge {order: \"order7\"} from gateway0");
    }

    @Test
    void checkOfAServiceMarksNothingAndFollowsTheElementThatStandsOut() {
        var steps = steps(FaultPlan.NONE, run -> {
            var unused = buy(run);
            run.check(() -> assertThat(charges(run)).doesNotHaveDuplicates());
        });

        assertThat(steps)
                .containsSubsequence("buy {order: \"order7\"}", "= \"order7\"", "times out", "= \"order7\"")
                .doesNotContain("►");
    }

    @Test
    void reportShowsALaterFaultAndTheRequestThatItCutShort() {
        var crash = FaultPlan.NONE.with(Duration.ofMillis(2_500), new Fault.Crash("gateway0"));

        var steps = steps(
                crash, run -> buy(run).checkEach(it -> assertThat(it.input()).isNotEqualTo(SLOW)));

        assertThat(steps)
                .containsSubsequence(
                        "► ",
                        "(crashes at 2.500 s, before the outcome)",
                        "sends charge {order: \"order7\"}",
                        "fault: Crash");
    }

    @Test
    void assertionAboutAFinalReplyMarksThatReply() {
        var steps = steps(FaultPlan.NONE, run -> {
            var unused = buy(run);
            run.whenSettled(() -> run.client()
                    .call("gateway0", new Buy("last"), SECOND)
                    .whenDone(outcome -> assertThat(outcome).isInstanceOf(Outcome.Failed.class)));
        });

        assertThat(steps.lines().filter(line -> line.startsWith("►")))
                .singleElement()
                .asString()
                .contains("\"last\"");
    }
}
