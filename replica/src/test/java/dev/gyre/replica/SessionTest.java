package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.simulation.Fault;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.group.Promises;
import dev.gyre.replica.ExamplesTest.Add;
import dev.gyre.replica.ExamplesTest.Counter;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order of a client's commands, and the end of its session. */
class SessionTest {
    private static final Optional<String> NONE = Optional.empty();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Test
    void commandsOfOneClientApplyInOrderAlthoughMessagesAreLost() {
        Script.run(Registry.SPEC, script -> {
            var client = script.client(Registry.SPEC);
            var replies = new ArrayList<Promise<Optional<String>>>();
            script.inject(new Fault.Loss(0.2));
            for (int i = 0; i < 200; i++) {
                script.then(() -> replies.add(
                        client.submit(new Registry.Put("a", String.valueOf(replies.size())), Duration.ofMinutes(2))));
            }
            script.get(
                    () -> Promise.all(replies),
                    outcomes -> assertThat(outcomes)
                            .map(outcome ->
                                    outcome.orThrow().map(Integer::parseInt).orElse(-1))
                            .containsExactlyElementsOf(
                                    IntStream.range(-1, 199).boxed().toList()));
        });
    }

    @Test
    void waitingCommandsShareOneRequestAndOneEntry() {
        var replicas = new ArrayList<ReplicaService<?, ?, ?>>();
        Script.run(1, node -> Script.kept(new ReplicaService<>(node, Registry.SPEC), replicas), script -> {
            var client = script.client(Registry.SPEC);
            script.get(
                    () -> Promise.all(IntStream.range(0, 500)
                            .mapToObj(i -> client.submit(new Registry.Put("key" + i, "value")))
                            .toList()),
                    outcomes -> assertThat(outcomes).containsOnly(new Outcome.Ok<>(NONE)));
            script.then(() -> {
                assertThat(script.sent(Wire.Submit.class))
                        .allMatch(request -> request.commands().size() == 500);
                assertThat(replicas).allMatch(replica -> replica.raft().status().appliedIndex() < 10);
            });
        });
    }

    @Test
    void refusedCommandDoesNotAffectTheOthersOfItsRequest() {
        Script.run(Registry.SPEC, script -> {
            var client = script.client(Registry.SPEC);
            var commands = List.of(
                    new Registry.Put("a", "1"),
                    new Registry.Several(List.of(new Registry.Clear())),
                    new Registry.Put("a", "2"));
            script.get(() -> Promise.all(commands.stream().map(client::submit).toList()), outcomes -> {
                assertThat(Script.definiteError(outcomes.get(1)).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
                assertThat(outcomes.get(2).orThrow()).contains("1");
            });
        });
    }

    @Test
    void sessionOfAnIdleClientLastsUntilTheClientIsCutOff() {
        var spec = Registry.SPEC.withSessionTimeout(TIMEOUT);
        Script.run(spec, script -> {
            var owner = script.client(spec);
            var ended = new ArrayList<Long>();
            owner.onSessionEnd(ended::add);
            script.expect(() -> owner.submit(new Registry.Claim("a")), NONE);
            script.pause(TIMEOUT.multipliedBy(3));
            script.expect(() -> owner.query(new Registry.Get("a")), Optional.of("claimed"));

            for (var node : Script.NODES) {
                script.inject(new Fault.OneWayCut("c1", node));
            }
            script.pause(TIMEOUT);
            var observer = script.client(spec);
            script.expect(() -> observer.query(new Registry.Get("a")), NONE);
            script.pause(TIMEOUT);
            script.then(() -> assertThat(ended)
                    .containsExactly(script.sent(Wire.Opened.class).getFirst().session()));
            script.inject(new Fault.HealLinks());
            script.expect(() -> owner.submit(new Registry.Claim("a")), NONE);
        });
    }

    @Test
    void closingASessionEndsItAtOnce() {
        Script.run(Registry.SPEC, script -> {
            var client = script.client(Registry.SPEC);
            var raw = script.rawClient();
            script.expect(() -> client.submit(new Registry.Claim("a")), NONE);
            script.expect(
                    () -> raw.call(
                            "n0",
                            new Wire.Close(
                                    Wire.MAIN,
                                    script.sent(Wire.Opened.class).getFirst().session()),
                            TIMEOUT),
                    new Wire.Done());
            script.expect(() -> client.query(new Registry.Get("a")), NONE);
        });
    }

    private static long firstSession(Script script) {
        return script.sent(Wire.Opened.class).getFirst().session();
    }

    private static void openSessions(Script script, int count) {
        var raw = script.rawClient();
        for (int opened = 0; opened < count; opened += 1000) {
            int portion = Math.min(1000, count - opened);
            script.get(
                    () -> Promise.all(Stream.generate(() -> raw.call("n0", new Wire.Open(Wire.MAIN), TIMEOUT))
                            .limit(portion)
                            .toList()),
                    outcomes -> assertThat(outcomes).allMatch(Outcome.Ok.class::isInstance));
        }
    }

    @Test
    @Slow
    void newSessionIsRefusedWhileStateMayBeTiedToAllOthers() {
        Script.run(Registry.SPEC, script -> {
            var holder = script.client(Registry.SPEC);
            script.expect(() -> holder.submit(new Registry.Claim("a")), NONE);
            openSessions(script, 9_999);
            var next = script.client(Registry.SPEC);

            script.get(() -> Promise.all(List.of(next.submit(new Registry.Claim("a")))), outcomes -> {
                var error = Script.definiteError(outcomes.getFirst());
                assertThat(error.problem().code()).isEqualTo(RaftProblem.SESSIONS_FULL.id());
                assertThat(error).hasMessageEndingWith("[sessions-full]");
            });
            script.get(
                    () -> script.operator(Wire.MAIN).problems("n1"),
                    problems -> assertThat(problems).singleElement().asString().contains("[sessions-full]", "10000"));
            script.expect(() -> next.query(new Registry.Get("a")), Optional.of("claimed"));

            var raw = script.rawClient();
            script.expect(
                    () -> raw.call("n0", new Wire.Close(Wire.MAIN, firstSession(script)), TIMEOUT), new Wire.Done());
            script.expect(() -> next.submit(new Registry.Claim("a")), NONE);
        });
    }

    @Test
    @Slow
    void groupInThePreviousFormatRefusesASessionInsteadOfEvictingAHolder() {
        Script.run(Registry.SPEC, script -> {
            script.inject(new Fault.Crash("n2")); // the format is raised only when all members have answered
            var holder = script.client(Registry.SPEC);
            script.expect(() -> holder.submit(new Registry.Claim("a")), NONE);
            openSessions(script, 9_990);

            var raw = script.rawClient();
            script.get(
                    () -> Promise.all(Stream.generate(() -> raw.call("n0", new Wire.Open(Wire.MAIN), TIMEOUT))
                            .limit(20)
                            .toList()),
                    outcomes -> assertThat(outcomes)
                            .filteredOn(outcome -> !(outcome instanceof Outcome.Ok))
                            .hasSize(11)
                            .allMatch(outcome ->
                                    Script.definiteError(outcome).problem().is(RaftProblem.SESSIONS_FULL)));
            script.expect(() -> holder.query(new Registry.Get("a")), Optional.of("claimed"));

            script.expect(
                    () -> raw.call("n0", new Wire.Close(Wire.MAIN, firstSession(script)), TIMEOUT), new Wire.Done());
            openSessions(script, 1);
        });
    }

    @Test
    @Slow
    void machineThatIgnoresSessionsEvictsOnlyThoseThatAreNotKeptAlive() {
        var spec = ReplicaSpec.of(Counter.class, Counter::new);
        Script.run(spec, script -> {
            var raw = script.rawClient();
            Supplier<Promise<Wire>> keepFirstAlive =
                    () -> raw.call("n0", new Wire.KeepAlive(firstSession(script)), TIMEOUT);
            openSessions(script, 1);
            script.get(keepFirstAlive, reply -> {});
            var idle = script.client(spec);
            var ended = new ArrayList<Long>();
            idle.onSessionEnd(ended::add);
            script.expect(() -> idle.submit(new Add(1)), 1L);

            openSessions(script, 10_000);

            script.get(keepFirstAlive, reply -> assertThat(reply).isInstanceOf(Wire.KeepAliveOk.class));
            script.expect(() -> idle.submit(new Add(1)), 2L);
            script.then(() -> assertThat(ended).hasSize(1));
        });
    }

    @Test
    void sessionKeepsItsTimeoutWhenTheMembersRestartWithAShorterOne() {
        var former = Registry.SPEC.withSessionTimeout(TIMEOUT.multipliedBy(6));
        var spec = new AtomicReference<>(former);
        Script.run(1, node -> new ReplicaService<>(node, spec.get()), script -> {
            var early = script.client(former);
            script.expect(() -> early.submit(new Registry.Claim("early")), NONE);
            script.then(() -> spec.set(former.withSessionTimeout(TIMEOUT)));
            restartAll(script);
            var late = script.client(former);
            script.expect(() -> late.submit(new Registry.Claim("late")), NONE);
            var observer = script.client(former);
            script.pause(TIMEOUT.multipliedBy(8));
            script.expect(() -> observer.query(new Registry.Get("early")), Optional.of("claimed"));

            for (var node : Script.NODES) {
                script.inject(new Fault.OneWayCut("c1", node));
                script.inject(new Fault.OneWayCut("c2", node));
            }
            script.pause(TIMEOUT.multipliedBy(2));
            script.expect(() -> observer.query(new Registry.Get("late")), NONE);
            script.expect(() -> observer.query(new Registry.Get("early")), Optional.of("claimed"));
            script.pause(TIMEOUT.multipliedBy(5));
            script.expect(() -> observer.query(new Registry.Get("early")), NONE);
        });
    }

    private static void restartAll(Script script) {
        script.then(() -> Script.NODES.forEach(id -> {
            script.simulation().inject(new Fault.Crash(id));
            script.simulation()
                    .after(Duration.ofSeconds(1), () -> script.simulation().inject(new Fault.Restart(id)));
        }));
    }

    @Test
    void idleClientIsNotInDoubtAfterARestoreAlthoughItsFirstRequestIsLost() {
        Script.run(Registry.SPEC, script -> {
            var client = script.client(Registry.SPEC);
            var operator = script.operator(Wire.MAIN);
            script.expect(() -> client.submit(new Registry.Put("key", "old")), Optional.empty());
            script.get(
                    () -> Promises.andThen(
                            operator.backup(),
                            backup -> operator.restore(backup).map(done -> true)),
                    done -> {});
            script.pause(Duration.ofSeconds(11));
            restartAll(script);
            script.expect(() -> client.submit(new Registry.Put("key", "new")), Optional.of("old"));
        });
    }
}
