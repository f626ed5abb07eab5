package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.inspected.Shared;
import com.example.inspected.Sharing;
import com.example.inspected.Timed;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.ServiceProblem;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.StorageException;
import dev.gyre.core.storage.DurableLog;
import dev.gyre.testsupport.EveryCommit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class FindingsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    sealed interface Msg {
        record Add(long value) implements Msg {}

        record AddOk() implements Msg {}
    }

    sealed interface Other {
        record Add(String value) implements Other {}

        record Gossip() implements Other {}

        record Surprise() implements Other {}
    }

    private static final Scenario<Msg> ADDS = run -> {
        var client = run.client();
        long[] next = {0};
        run.every(Duration.ofMillis(100), () -> client.call("n0", new Msg.Add(next[0]++), SECOND));
    };

    private static final SimulatedRole<Msg, Void> IDLE =
            SimulatedRole.stub("idle", Msg.class, node -> (event, network) -> {});

    private static Simulation<Msg, Void> calm(BiConsumer<NodeContext<Msg, Void>, Message<Msg>> handler) {
        return calm(node -> (event, network) -> {
            if (event instanceof Event.Received(var message)) {
                handler.accept(node, message);
            }
        });
    }

    private static Simulation<Msg, Void> calm(ServiceFactory<Msg, Void> factory) {
        return Simulation.of(Msg.class, factory).nodes(2).nemesis().chaos(Duration.ofSeconds(8));
    }

    private static void acknowledge(NodeContext<Msg, Void> node, Message<Msg> message) {
        node.network().reply(message, new Msg.AddOk());
    }

    private static SweepSummary summaryOf(Simulation<Msg, Void> simulation, Scenario<Msg> scenario) {
        var summaries = new ArrayList<SweepSummary>();
        simulation
                .allow(SimulationProblem.NEVER_SERVED)
                .onSummary(summaries::add)
                .sweep(1, 6, scenario);
        return summaries.getFirst();
    }

    private static List<String> codesOf(Simulation<Msg, Void> simulation, Scenario<Msg> scenario) {
        return summaryOf(simulation, scenario).findings().stream()
                .filter(problem -> !problem.is(SimulationProblem.NEVER_SERVED))
                .map(Problem::code)
                .toList();
    }

    /** Requires a finding to fail a sweep, and to be only reported once its code is allowed. */
    private static void failsUnlessAllowed(Simulation<Msg, Void> simulation, SimulationProblem code, String detail) {
        assertThatThrownBy(() -> simulation.sweep(1, 6, ADDS))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(detail, "[" + code.id() + "]", "SimulationProblem." + code.name());
        assertThat(codesOf(simulation.allow(code), ADDS)).containsExactly(code.id());
    }

    @Test
    void correctServiceHasNoFindings() {
        assertThat(codesOf(calm(FindingsTest::acknowledge).nemesis("all"), ADDS))
                .isEmpty();
    }

    @Test
    void resultAndErrorForOneRequestFail() {
        var simulation = calm((node, message) -> {
            acknowledge(node, message);
            node.network().reply(message, ErrorCode.ABORT, "no");
        });

        failsUnlessAllowed(
                simulation, SimulationProblem.REQUEST_ANSWERED_TWICE, "with a result, and then with error 14");
    }

    @Test
    void resultAfterATimeoutIsOnlyReported() {
        var simulation = calm((node, message) -> {
            node.network().reply(message, ErrorCode.TIMEOUT, "late");
            node.timers().delay(SECOND).whenDone(elapsed -> acknowledge(node, message));
        });

        assertThat(codesOf(simulation, ADDS)).containsExactly("request-answered-twice");
    }

    @Test
    void duplicatedRequestExplainsTwoReplies() {
        var simulation = calm(node -> {
            var seen = new TreeSet<Long>();
            return (event, network) -> {
                if (event instanceof Event.Received(var message) && message.payload() instanceof Msg.Add add) {
                    if (node.nodeId().equals("n0")) {
                        network.rpc("n1", add, SECOND).whenDone(outcome -> acknowledge(node, message));
                    } else if (seen.add(add.value())) {
                        acknowledge(node, message);
                    } else {
                        network.reply(message, ErrorCode.KEY_ALREADY_EXISTS, "again");
                    }
                }
            };
        });

        var summary = summaryOf(simulation.nemesis("duplicate"), ADDS);

        assertThat(summary.effectsOf("duplicate")).isPositive();
        assertThat(summary.findings()).isEmpty();
    }

    private static Simulation<Msg, Void> ignoringOneIn(int count) {
        return calm((node, message) -> {
            if (((Msg.Add) message.payload()).value() % count != 0) {
                acknowledge(node, message);
            }
        });
    }

    @Test
    void nodeThatIgnoresHalfOfItsRequestsFails() {
        failsUnlessAllowed(ignoringOneIn(2), SimulationProblem.REQUEST_UNANSWERED, "\"add\" requests");
    }

    @Test
    void rareUnansweredRequestIsOnlyReported() {
        assertThat(codesOf(ignoringOneIn(30), ADDS)).containsExactly("request-unanswered");
    }

    @Test
    void requestsThatStillWaitAreNoFinding() {
        var simulation = calm((node, message) -> {
            if (((Msg.Add) message.payload()).value() < 25) {
                acknowledge(node, message);
            }
        });

        assertThat(codesOf(simulation, ADDS)).isEmpty();
    }

    @Test
    void faultExplainsUnansweredRequests() {
        var plan = FaultPlan.NONE.with(SECOND, new Fault.Loss(0.1));

        assertThat(codesOf(ignoringOneIn(30).faults(plan), ADDS)).isEmpty();
        assertThat(codesOf(ignoringOneIn(2).faults(plan), ADDS)).containsExactly("request-unanswered");
    }

    @Test
    @EveryCommit
    void faultsDoNotExplainThatARoleIgnoresHalfOfItsRequests() {
        var simulation = ignoringOneIn(2).with(IDLE).nemesis("all");

        failsUnlessAllowed(simulation, SimulationProblem.REQUEST_UNANSWERED, "\"add\" requests during faults");
    }

    @Test
    void callThatAnotherRoleDoesNotKnowFails() {
        var simulation = calm((node, message) -> node.networkFor(Other.class)
                .rpc("idle", new Other.Gossip(), SECOND)
                .whenDone(outcome -> acknowledge(node, message)));

        failsUnlessAllowed(simulation.with(IDLE), SimulationProblem.MESSAGE_REFUSED, "\"gossip\"");
    }

    @Test
    void bugInBackgroundWorkFails() {
        var simulation = calm((node, message) ->
                node.background(() -> List.of().getFirst()).whenDone(outcome -> acknowledge(node, message)));

        failsUnlessAllowed(simulation, SimulationProblem.EXCEPTION_SURVIVED, "NoSuchElementException");
    }

    @Test
    void failureOfAnOutsideSystemInBackgroundWorkIsOnlyReported() {
        var simulation = calm((node, message) -> node.background(() -> {
                    throw new IOException("the database is down");
                })
                .whenDone(outcome -> acknowledge(node, message)));

        assertThat(codesOf(simulation, ADDS)).containsExactly("exception-survived");
    }

    private static Simulation<Msg, Void> telling(Other payload) {
        return calm((node, message) -> {
            node.networkFor(Other.class).send("n1", payload);
            acknowledge(node, message);
        });
    }

    @Test
    void malformedMessageOfANodeFails() {
        failsUnlessAllowed(telling(new Other.Add("five")), SimulationProblem.MESSAGE_MALFORMED, "from n0");
    }

    @Test
    void oneWayMessageOfAnUnknownTypeFails() {
        failsUnlessAllowed(telling(new Other.Gossip()), SimulationProblem.MESSAGE_REFUSED, "\"gossip\"");
    }

    @Test
    void unreadableReplyToAClientFails() {
        var simulation =
                calm((node, message) -> node.networkFor(Other.class).reply(message.request(), new Other.Surprise()));

        failsUnlessAllowed(simulation, SimulationProblem.MESSAGE_MALFORMED, "c1 could not read");
    }

    @Test
    void badRequestsOfAClientAreOnlyReported() {
        Scenario<Msg> careless = run -> {
            var client = run.client(Other.class);
            client.call("n0", new Other.Add("five"), SECOND);
            client.call("n0", new Other.Gossip(), SECOND);
        };

        assertThat(codesOf(calm(FindingsTest::acknowledge), careless))
                .containsExactly("message-malformed", "message-refused");
    }

    @Test
    void stopWithoutAFaultOfTheDiskFails() {
        var simulation = calm((node, message) -> {
            throw new StorageException(StorageException.Kind.CORRUPT, "the last record is torn");
        });

        failsUnlessAllowed(simulation, SimulationProblem.STOP_UNEXPLAINED, "the last record is torn");
    }

    static final class Stored implements Service<Msg, Void> {
        private final DurableLog<Long> log;
        private long count;

        Stored(NodeContext<Msg, Void> node) {
            log = DurableLog.open(node.storage(), "count", Long.class, stored -> count = stored);
        }

        static Invariants<Stored> invariants() {
            return Invariants.of(Stored.class).neverDecreasesAcrossRestarts("count", it -> it.count);
        }

        @Override
        public void step(Event<Msg, Void> event, Network<Msg> network) {
            if (event instanceof Event.Received(var message)) {
                log.append(++count).whenDone(durable -> network.reply(message, new Msg.AddOk()));
            }
        }
    }

    @Test
    void faultOfTheDiskExplainsAStop() {
        var summary = summaryOf(calm(Stored::new).nemesis("failed-sync"), ADDS);

        assertThat(summary.effectsOf("failed-sync")).isPositive();
        assertThat(summary.findings()).isEmpty();
        assertThat(summary.toString()).contains("invariant \"count\": " + summary.evaluationsOf("count") + " times");
    }

    @Test
    void valueThatWaitsBehindAnUnreportedSyncDoesNotCountAsDurable() {
        var plan = FaultPlan.NONE
                .with(Duration.ofMillis(500), new Fault.SlowDisk("n0", 200))
                .with(SECOND.plusNanos(1_000), Duration.ofSeconds(5), new Fault.Pause("n0"), new Fault.Resume("n0"))
                .with(
                        Duration.ofSeconds(5).plusNanos(1_000),
                        Duration.ofSeconds(6),
                        new Fault.Crash("n0"),
                        new Fault.Restart("n0"));

        var summary = summaryOf(calm(Stored::new).faults(plan), run -> {
            var client = run.client();
            run.after(SECOND, () -> client.call("n0", new Msg.Add(1), SECOND));
            run.after(SECOND.plusNanos(2_000), () -> client.call("n0", new Msg.Add(2), SECOND));
        });

        assertThat(summary.evaluationsOf("count")).isPositive();
    }

    @Test
    void sharedStateFailsASweepAndASingleRun() {
        var shared = calm(node -> new Shared<Msg>(new Msg.AddOk()));

        assertThatThrownBy(() -> shared.sweep(1, 2, ADDS))
                .hasMessageStartingWith("the static field")
                .hasMessageContaining("allow(SimulationProblem.STATIC_STATE_SHARED)");
        assertThatThrownBy(() -> shared.run(1, ADDS)).hasMessageStartingWith("the static field");
    }

    @Test
    void sweepInWhichNoRequestIsServedFails() {
        var refusing = calm((node, message) -> {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "no leader");
        });
        var empty = calm((node, message) -> {
            throw new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "no such key");
        });

        assertThatThrownBy(() -> refusing.sweep(1, 2, ADDS))
                .hasMessageContaining("allow(SimulationProblem.NEVER_SERVED)");
        assertThat(summaryOf(refusing, ADDS).findings())
                .anyMatch(problem -> problem.is(SimulationProblem.NEVER_SERVED));
        assertThat(summaryOf(empty, ADDS).findings()).isEmpty();
    }

    @Test
    void realClockFailsUnlessItIsAllowed() {
        assertThatThrownBy(() -> calm(node -> new Timed<Msg>(new Msg.AddOk())).sweep(1, 2, ADDS))
                .hasMessageContaining("allow(ServiceProblem.REAL_CLOCK)");
        assertThat(summaryOf(calm(node -> new Timed<Msg>(new Msg.AddOk())).allow(ServiceProblem.REAL_CLOCK), ADDS)
                        .findings())
                .anyMatch(problem -> problem.is(ServiceProblem.REAL_CLOCK));
    }

    @Test
    void allowedStaticFieldIsPrintedByItsName() {
        var console = System.err;
        var printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            calm(node -> new Shared<Msg>(new Msg.AddOk()))
                    .allow(SimulationProblem.STATIC_STATE_SHARED)
                    .sweep(1, 2, ADDS);
        } finally {
            System.setErr(console);
        }

        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("Warning: the static field " + Shared.class.getName() + ".VALUES", "[static-state-shared]")
                .doesNotContain("LIMITS");
    }

    @Test
    void forbiddenFindingFailsAlthoughItIsUsuallyOnlyReported() {
        var late = calm((node, message) -> {
            acknowledge(node, message);
            acknowledge(node, message);
        });

        assertThatThrownBy(() ->
                        late.forbid(SimulationProblem.REQUEST_ANSWERED_TWICE).run(1, ADDS))
                .hasMessageContaining("with a result, and then with a result");
    }

    @Test
    void stateThatIsSharedInOtherWaysIsNamed() {
        var one = new Sharing.Counter<Msg>(new Msg.AddOk());
        var lock = calm(node -> new Sharing.Locker<>(node, new Msg.AddOk()));

        assertThatThrownBy(() -> calm(node -> one).run(1, ADDS))
                .hasMessageContaining("is the service of both n0 and n1");
        assertThatThrownBy(() -> lock.sweep(1, 2, ADDS)).hasMessageContaining("Sharing$Locks.INSTANCE changed");
        assertThatThrownBy(
                        () -> calm(node -> Sharing.delegating(new Msg.AddOk())).run(1, ADDS))
                .hasMessageContaining("Sharing.handled changed");
    }

    interface Bounded extends Service<Msg, Void> {
        static Invariants<Bounded> invariants() {
            return Invariants.of(Bounded.class).always("never", service -> false);
        }
    }

    @Test
    void invariantOfAnInterfaceIsChecked() {
        Bounded service = (event, network) -> {};

        assertThatThrownBy(() -> calm(node -> service).run(1, ADDS)).hasMessageContaining("\"never\"");
    }

    @Test
    void failureListsTheFindingsOfItsRun() {
        assertThatThrownBy(() -> calm(node -> new Shared<Msg>(new Msg.AddOk())).run(1, run -> {
                    ADDS.play(run);
                    run.check(() -> assertThat(run.nodeIds()).isEmpty());
                }))
                .hasMessageContaining("Also seen: the static field");
    }

    @Test
    void namedFaultWithoutItsTargetFails() {
        failsUnlessAllowed(
                calm(FindingsTest::acknowledge).nemesis("background-work", "pause"),
                SimulationProblem.FAULT_WITHOUT_EFFECT,
                "no node did background work");
    }

    @Test
    void partitionOfNodesThatNeedNoMessagesIsOnlyReported() {
        var summary = summaryOf(calm(FindingsTest::acknowledge).nemesis("partition"), ADDS);

        assertThat(summary.findings()).map(Problem::code).containsExactly("fault-without-effect");
        assertThat(summary.toString()).contains("without effect: the nodes sent each other no message");
    }

    @Test
    void invariantThatNoObjectHasFailsTheSweep() {
        var simulation = calm(FindingsTest::acknowledge)
                .<Msg, Void>with("store", Msg.class, node -> new Shared<Msg>(new Msg.AddOk()))
                .invariants(Invariants.of(Stored.class).always("unused", it -> true));

        assertThatThrownBy(() -> simulation.sweep(1, 2, ADDS)).hasMessageContaining("\"unused\" was never evaluated");
    }
}
