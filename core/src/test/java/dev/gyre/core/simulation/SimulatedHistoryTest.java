package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.gyre.core.Event;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Model;
import dev.gyre.core.history.Operation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests histories on gateways in front of a store of counters. */
class SimulatedHistoryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int KEYS = 8;

    static final Model<Long, Request, Long> COUNTER = Model.of(
            0L, (sum, request) -> sum + request.delta(), (sum, request) -> sum + request.delta(), Request::isRead);

    sealed interface Msg {}

    record Request(int key, long delta) implements Msg {
        boolean isRead() {
            return delta == 0;
        }
    }

    record Sum(long value) implements Msg {}

    private static ServiceFactory<Msg, Void> store() {
        return node -> {
            var sums = new TreeMap<Integer, Long>();
            return (event, network) -> {
                if (event instanceof Event.Received<Msg, Void>(var message)
                        && message.payload() instanceof Request it) {
                    network.reply(message, new Sum(sums.merge(it.key(), it.delta(), Long::sum)));
                }
            };
        };
    }

    /** Returns a gateway that may answer reads with the last sum that it has seen. */
    private static ServiceFactory<Msg, Void> gateway(boolean caches) {
        return node -> {
            var seen = new TreeMap<Integer, Sum>();
            return (event, network) -> {
                if (event instanceof Event.Received<Msg, Void>(var message)
                        && message.payload() instanceof Request it) {
                    if (caches && it.isRead() && seen.containsKey(it.key())) {
                        network.reply(message, seen.get(it.key()));
                    } else {
                        network.rpc("store", it, Sum.class, TIMEOUT).whenOk(sum -> {
                            seen.put(it.key(), sum);
                            network.reply(message, sum);
                        });
                    }
                }
            };
        };
    }

    private static Simulation<Msg, Void> system(boolean caches) {
        return Simulation.of(
                        SimulatedRole.of("gateway", Msg.class, gateway(caches)).nodes(2))
                .with(SimulatedRole.stub("store", Msg.class, store()))
                .chaos(Duration.ofSeconds(5));
    }

    private static void count(SimulationRun<Msg> run) {
        var client = run.client();
        var history = run.<Request, Long>history();
        run.every(Duration.ofMillis(50), () -> {
            var request = new Request(run.random().nextInt(KEYS), run.random().nextInt(2));
            var reply = client.call(run.anyNode(), request, Sum.class, TIMEOUT);
            history.record(request, reply.map(Sum::value));
        });
        history.checkLinearizable(COUNTER, Request::key);
    }

    /** Returns the last of the marked steps, which is where the run has failed. */
    private static String markedStep(Throwable failure) {
        var report = failure.getMessage();
        return report.substring(report.lastIndexOf('►'));
    }

    @Test
    void correctSystemOfRolesIsLinearizableUnderAllFaults() {
        system(false).sweep(1, 10, SimulatedHistoryTest::count);
    }

    @Test
    void reportMarksTheImpossibleOperationAndNotTheLastOne() {
        var system = system(true).faults(FaultPlan.NONE).seeds(List.of(1L));
        Scenario<Msg> staleRead = run -> {
            var client = run.client();
            var history = run.<Request, Long>history();
            var requests = List.of(new Request(7, 41), new Request(7, 1), new Request(7, 0), new Request(7, 5));
            for (int i = 0; i < requests.size(); i++) {
                var request = requests.get(i);
                var node = "gateway" + i % 2;
                run.after(
                        TIMEOUT.multipliedBy(i),
                        () -> history.record(
                                request,
                                client.call(node, request, Sum.class, TIMEOUT).map(Sum::value)));
            }
            history.checkLinearizable(COUNTER);
        };

        assertThatThrownBy(() -> system.test(staleRead))
                .hasMessageContainingAll("Not linearizable", "operation 2")
                .satisfies(failure -> assertThat(markedStep(failure)).contains("gateway0", "41"));
    }

    @Test
    void failedAssertionNamesAndMarksItsOperation() {
        var system = system(false).faults(FaultPlan.NONE).seeds(List.of(1L));
        Scenario<Msg> scenario = run -> {
            var client = run.client();
            var history = run.<Integer, Sum>history();
            for (int key = 0; key < 3; key++) {
                var request = new Request(key, 70 + key);
                run.after(
                        TIMEOUT.multipliedBy(key),
                        () -> history.record(request.key(), client.call("gateway0", request, Sum.class, TIMEOUT)));
            }
            history.checkEach(it -> assertThat(it.input()).as("key").isNotEqualTo(1));
        };

        assertThatThrownBy(() -> system.test(scenario))
                .hasMessageContaining("1 (operation 1) succeeded: [key]")
                .satisfies(failure -> assertThat(markedStep(failure)).contains("71"));
    }

    @Test
    void workerContinuesAsANewProcessAfterAnOpenOrUnknownOperation() {
        system(false)
                .faults(FaultPlan.NONE.with(Duration.ZERO, new Fault.Pause("gateway1")))
                .run(1, run -> {
                    var client = run.client();
                    var history = run.<String, Msg>history();
                    var nodes = List.of("gateway0", "gateway1", "gateway0", "gateway0");
                    for (int i = 0; i < nodes.size(); i++) {
                        var node = nodes.get(i);
                        run.after(
                                TIMEOUT.multipliedBy(i + 1),
                                () -> history.record(
                                        9, node, client.call(node, new Request(0, 1), TIMEOUT.dividedBy(2))));
                    }
                    run.check(() -> {
                        history.record(9, "open", client.call("gateway0", new Request(0, 1), TIMEOUT));
                        history.record(9, "next", client.call("gateway0", new Request(0, 1), TIMEOUT));
                        assertThat(history.operations())
                                .extracting(Operation::process, Operation::isOk)
                                .containsExactly(
                                        tuple(0, true),
                                        tuple(0, false),
                                        tuple(1, true),
                                        tuple(1, true),
                                        tuple(1, false),
                                        tuple(2, false));
                    });
                });
    }

    @Test
    void sweepFailsIfItsCheckerNeverDecides() {
        var undecided = CheckResult.unknown("nothing-observed", "Nothing was read.", new LinkedHashMap<>());

        assertThatThrownBy(() -> system(false).sweep(1, 2, run -> run.history().check(history -> undecided)))
                .hasMessageContainingAll("has a verdict", "held in none", "history-undecided");
    }
}
