package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mistakes in a machine, none of which may stop its group for good. */
class MistakeTest {
    private static final Optional<String> NONE = Optional.empty();
    private static final ReplicaSpec<Registry.Command, Optional<String>, Registry> SPEC =
            Registry.SPEC.withRollback(true);

    /** The value that the program of each node rejects. */
    private final SortedMap<String, String> rejected = new TreeMap<>();

    private void simulate(Consumer<Script> scenario) {
        Script.runThrowing(1, node -> new ReplicaService<>(node, programOf(node.nodeId())), scenario);
    }

    private ReplicaSpec<Registry.Command, Optional<String>, Registry> programOf(String node) {
        var value = rejected.getOrDefault(node, "");
        return ReplicaSpec.of(Registry.class, () -> Registry.rejecting(value)).withRollback(true);
    }

    @Test
    void queryThatThrowsFailsOnceAndStopsNothing() {
        simulate(script -> {
            var client = script.client(SPEC);
            script.expect(() -> client.submit(new Registry.Put("a", "1")), NONE);
            script.expectError(() -> client.query(new Registry.GetAndThrow()), "GetAndThrow", "a mistake in the query");
            script.then(() -> assertThat(script.sent(Wire.Query.class)).hasSize(1));
            script.expect(() -> client.query(new Registry.Get("a")), Optional.of("1"));
        });
    }

    @Test
    void commandThatThrowsIsUndoneAndTheOthersOfItsEntryApply() {
        simulate(script -> {
            var client = script.client(SPEC);
            var commands =
                    List.of(new Registry.Put("a", "1"), new Registry.PutAndThrow("a"), new Registry.Put("a", "2"));
            script.get(() -> Promise.all(commands.stream().map(client::submit).toList()), outcomes -> {
                assertThat(outcomes.get(0).orThrow()).isEmpty();
                assertThat(Script.definiteError(outcomes.get(1)).text()).contains("a mistake in the machine");
                assertThat(outcomes.get(2).orThrow()).contains("1");
            });
            script.restartAll();
            script.expect(() -> client.submit(new Registry.Remove("a")), Optional.of("2"));
        });
    }

    @Test
    void timerThatThrowsHaltsTheGroupUntilAnOperatorRefusesIt() {
        Script.NODES.forEach(node -> rejected.put(node, "bad"));
        simulate(script -> {
            var client = script.client(SPEC);
            script.expect(() -> client.submit(new Registry.PutLater("a", "bad", Duration.ofSeconds(1))), NONE);
            script.expect(() -> client.submit(new Registry.PutLater("b", "good", Duration.ofSeconds(1))), NONE);
            script.pause(Duration.ofSeconds(3));
            script.get(
                    () -> script.operator(Wire.MAIN).problems("n1"),
                    problems -> assertThat(problems)
                            .singleElement()
                            .asString()
                            .contains("[machine-halted]", "the timer \"a\"")
                            .doesNotContain("bad is not allowed"));
            script.expect(() -> script.operator(Wire.MAIN).refuseAsAdvised("n1"), true);
            script.pause(Duration.ofSeconds(1));
            script.expect(() -> client.query(new Registry.Get("a")), NONE);
            script.expect(() -> client.query(new Registry.Get("b")), Optional.of("good"));
        });
    }

    @Test
    void singletonMachineIsRolledBackToo() {
        ServiceFactory<ReplicaProtocol, Runnable> replicas = node -> {
            var bean = new Registry();
            return new ReplicaService<>(
                    node, ReplicaSpec.of(Registry.class, () -> bean).withRollback(true));
        };
        Script.runThrowing(1, replicas, script -> {
            var client = script.client(SPEC);
            for (var key : List.of("a", "b")) {
                script.expectError(() -> client.submit(new Registry.PutAndThrow(key)), "a mistake in the machine");
                script.expect(() -> client.submit(new Registry.Remove(key)), NONE);
            }
        });
    }

    @Test
    void acknowledgedCommandThatALaterProgramRejectsIsRefusedOnlyByAnOperator() {
        simulate(script -> {
            var client = script.client(SPEC);
            var operator = script.operator(Wire.MAIN);
            script.expect(() -> client.submit(new Registry.Put("a", "bad")), NONE);
            script.expect(() -> client.submit(new Registry.Put("b", "good")), NONE);
            script.then(() -> Script.NODES.forEach(node -> rejected.put(node, "bad")));
            script.restartAll();
            script.pause(Duration.ofSeconds(10));
            script.get(
                    () -> operator.problems("n1"),
                    problems -> assertThat(problems)
                            .anyMatch(problem -> problem.is(RaftProblem.MACHINE_HALTED)
                                    && problem.text().contains("the command Put has thrown")
                                    && !problem.text().contains("bad is not allowed")));

            script.expectError(() -> operator.refuse("n1", 1), "[command-not-refusable]");
            script.expect(() -> operator.refuseAsAdvised("n1"), true);
            script.expect(() -> client.query(new Registry.Get("a")), NONE);
            script.restartAll();
            script.expect(() -> client.submit(new Registry.Remove("b")), Optional.of("good"));
            script.expect(() -> operator.problems("n1"), List.of());
        });
    }

    @Test
    void memberThatAloneCannotApplyACommandStops() {
        rejected.put("n1", "bad");
        assertThatThrownBy(() -> simulate(script -> {
                    var client = script.client(SPEC);
                    script.expect(() -> client.submit(new Registry.Put("a", "bad")), NONE);
                    script.pause(Duration.ofSeconds(3));
                }))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("n1 failed")
                .hasMessageContaining("so the fault is in this node's program");
    }

    /** Replies with text of the given length, or with null. */
    static final class Echo implements Machine<Integer, String> {
        int commands;

        @Override
        @SuppressWarnings("NullAway") // Returning null is the mistake that is tested.
        public String apply(Integer length, Context<Integer, String> context) {
            commands++;
            return length < 0 ? null : commands + "x".repeat(length);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 2 << 20})
    void replyThatCannotBeSentIsAnErrorOfItsCommandAlone(int length) {
        var spec = ReplicaSpec.of(Echo.class, Echo::new);
        Script.runThrowing(spec, script -> {
            var client = script.client(spec);
            script.call(
                    () -> client.submit(length),
                    outcome -> assertThat(outcome)
                            .isInstanceOf(Outcome.Unknown.class)
                            .asString()
                            .contains("the command was applied, but its reply cannot be sent"));
            script.restartAll();
            script.expect(() -> client.submit(1), "2x");
        });
    }

    /** Adds numbers, and throws after it has added a negative one, or else has made the sum negative. */
    static final class Adder implements Machine<Long, Long> {
        long sum;
        transient boolean isJudgedBySum;
        transient Runnable onCall = () -> {};

        @Override
        public Long apply(Long amount, Context<Long, Long> context) {
            onCall.run();
            sum += amount;
            if ((isJudgedBySum ? sum : amount) < 0) {
                throw new IllegalArgumentException("negative");
            }
            return sum;
        }
    }

    private static ReplicaSpec<Long, Long, Adder> adder(Runnable onCall) {
        return ReplicaSpec.of(Adder.class, () -> {
                    var adder = new Adder();
                    adder.onCall = onCall;
                    return adder;
                })
                .withRollback(true);
    }

    private static Promise<List<Outcome<Long>>> submit(NodeClient<Long, Long> client, int count, long amount) {
        return Promise.all(Collections.nCopies(count, amount).stream()
                .map(each -> client.submit(each, Duration.ofMinutes(2)))
                .toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 30})
    @EveryCommit
    void burstOfBadCommandsRepeatsTheLogOnce(int bad) {
        var calls = new AtomicInteger();
        var spec = adder(calls::incrementAndGet);
        var simulation = Simulation.of(ReplicaProtocol.class, ReplicaService.factory(spec));
        Script.runThrowing(1, simulation.earlySnapshots(false), script -> {
            var client = script.client(spec);
            script.get(() -> submit(client, 500, 1), replies -> {});
            script.pause(Duration.ofSeconds(1));
            script.then(() -> calls.set(0));
            script.get(() -> submit(client, bad, -1), replies -> replies.forEach(Script::definiteError));
            script.expect(() -> client.submit(0L), 500L);
            script.then(() -> assertThat(calls.get() / Script.NODES.size()).isBetween(500, 501 + 2 * bad));
        });
    }

    /**
     * Submits good and bad commands alternately, and checks the replies. Their timeout is long, because their session is throttled.
     */
    private static Promise<Boolean> mixedBurst(NodeClient<Long, Long> client, int pairs) {
        var replies = IntStream.range(0, 2 * pairs)
                .mapToObj(i -> client.submit(i % 2 == 0 ? -1000L : 1L, Duration.ofMinutes(2)))
                .toList();
        return Promise.all(replies).map(outcomes -> {
            for (int i = 0; i < outcomes.size(); i += 2) {
                assertThat(Script.definiteError(outcomes.get(i)).text()).contains("negative");
                assertThat(outcomes.get(i + 1).orThrow()).isPositive();
            }
            return true;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100})
    @Slow
    void burstCostsOneRollbackForEachBadCommandAndSparesItsGoodCommands(int pairs) {
        var used = new ArrayList<Adder>();
        var spec = ReplicaSpec.of(Adder.class, () -> {
                    var adder = new Adder();
                    adder.onCall = () -> used.add(adder);
                    return adder;
                })
                .withRollback(true);
        var simulation = Simulation.of(ReplicaProtocol.class, ReplicaService.factory(spec));
        Script.runThrowing(1, simulation.earlySnapshots(false), script -> {
            var client = script.client(spec);
            script.expect(() -> client.submit(0L), 0L);
            script.pause(Duration.ofSeconds(2));
            script.expect(() -> mixedBurst(client, pairs), true);
            script.pause(Duration.ofSeconds(1));
            // A follower that lags can follow several decisions with one rollback.
            script.then(() -> assertThat(Set.copyOf(used))
                    .as("the machines")
                    .hasSizeBetween(pairs + 1, Script.NODES.size() * (pairs + 1)));
            script.restartAll();
            script.expect(() -> client.submit(0L), (long) pairs);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"n0", "n1", "n2"})
    @Slow
    void burstOfSeveralClientsEndsAlthoughAMemberCrashes(String victim) {
        var calls = new AtomicInteger();
        var spec = adder(calls::incrementAndGet);
        Script.runThrowing(spec, script -> {
            var clients = List.of(script.client(spec), script.client(spec), script.client(spec));
            var bursts = new ArrayList<Promise<Boolean>>();
            clients.forEach(client -> script.expect(() -> client.submit(0L), 0L));
            script.then(() -> clients.forEach(client -> bursts.add(mixedBurst(client, 20))));
            script.until(() -> calls.get() > 100);
            script.then(() -> assertThat(bursts).anyMatch(burst -> !burst.isDone()));
            script.inject(new Fault.Crash(victim));
            script.get(() -> Promise.all(bursts), outcomes -> outcomes.forEach(Outcome::orThrow));
            script.expect(() -> clients.getFirst().submit(0L), 60L);
            script.inject(new Fault.Restart(victim));
            script.pause(Duration.ofSeconds(20)); // the throttling is reported for a while
            Script.NODES.forEach(
                    node -> script.expect(() -> script.operator(Wire.MAIN).problems(node), List.of()));
        });
    }

    /** The format is raised only when all members have answered, and a member of 0.5.0 could not read the new entries. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheCurrentFormatPostponesABurstAndHasTrials(boolean isCurrent) {
        var replicas = new ArrayList<ReplicaService<?, ?, ?>>();
        var spec = adder(() -> {});
        LongSupplier lastIndex = () -> replicas.stream()
                .mapToLong(replica -> replica.raft().status().appliedIndex())
                .max()
                .orElseThrow();
        Script.runThrowing(1, node -> Script.kept(new ReplicaService<>(node, spec), replicas), script -> {
            var client = script.client(spec);
            var before = new AtomicLong();
            script.inject(isCurrent ? new Fault.HealLinks() : new Fault.Crash("n2"));
            script.get(() -> submit(client, 6, -1), replies -> replies.forEach(Script::definiteError));
            script.then(
                    () -> assertThat(script.sent(Wire.Answers.class).toString().contains("commands-throttled"))
                            .isEqualTo(isCurrent));
            script.pause(Duration.ofSeconds(8));
            script.then(() -> before.set(lastIndex.getAsLong()));
            script.expect(() -> client.submit(1L), 1L);
            script.then(() -> assertThat(lastIndex.getAsLong() - before.get()).isEqualTo(isCurrent ? 3 : 1));
        });
    }

    /** Crashes the leader at the moment at which the first follower calls its machine with a bad command of a burst. */
    @Test
    void burstNeedsNoOperatorIfTheLeaderFailsBeforeItCanVouch() {
        var leader = new AtomicReference<>("");
        var onFollowerCall = new AtomicReference<Runnable>(() -> {});
        ServiceFactory<ReplicaProtocol, Runnable> replicas = node -> {
            var replica = new ReplicaService<>(node, adder(() -> {
                if (!node.nodeId().equals(leader.get())) {
                    onFollowerCall.getAndSet(() -> {}).run();
                }
            }));
            replica.onLeadership(token -> token.ifPresent(value -> leader.set(node.nodeId())));
            return replica;
        };
        Script.runThrowing(1, replicas, script -> {
            var client = script.client(adder(() -> {}));
            var run = script.simulation();
            script.pause(Duration.ofSeconds(3));
            script.expectError(() -> client.submit(-1L), "negative");
            script.pause(Duration.ofSeconds(1));
            var first = new AtomicReference<>("");
            script.then(() -> {
                first.set(leader.get());
                onFollowerCall.set(() -> run.after(Duration.ZERO, () -> run.inject(new Fault.Crash(first.get()))));
            });
            script.expectError(() -> client.submit(-1L), "negative");
            script.expect(() -> client.submit(1L), 1L);
            script.then(() -> assertThat(leader.get()).isNotEqualTo(first.get()));
        });
    }

    @Test
    void commandThatHasPassedItsTrialIsRefusedOnlyByAnOperator() {
        var simulation = Simulation.<ReplicaProtocol, Runnable>of(
                ReplicaProtocol.class, node -> new ReplicaService<>(node, programOf(node.nodeId())));
        Script.runThrowing(1, simulation.earlySnapshots(false), script -> {
            var client = script.client(SPEC);
            script.pause(Duration.ofSeconds(3));
            script.expectError(() -> client.submit(new Registry.PutAndThrow("a")), "a mistake in the machine");
            script.pause(Duration.ofSeconds(3));
            script.expect(() -> client.submit(new Registry.Put("a", "bad")), NONE);
            script.then(() -> Script.NODES.forEach(node -> rejected.put(node, "bad")));
            script.restartAll();
            script.pause(Duration.ofSeconds(10));
            script.expect(() -> script.operator(Wire.MAIN).refuseAsAdvised("n1"), true);
        });
    }

    /** On the state that a bad command has left, the good one would throw the same exception at the same line. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10})
    @EveryCommit
    void commandAfterBadOnesIsJudgedOnTheIntactState(int bad) {
        var spec = ReplicaSpec.of(Adder.class, () -> {
                    var adder = new Adder();
                    adder.isJudgedBySum = true;
                    return adder;
                })
                .withRollback(true);
        Script.runThrowing(spec, script -> {
            var client = script.client(spec);
            script.expect(() -> client.submit(5L), 5L);
            script.pause(Duration.ofSeconds(2));
            var amounts = new ArrayList<>(Collections.nCopies(bad, -9L));
            amounts.add(-1L);
            script.get(() -> Promise.all(amounts.stream().map(client::submit).toList()), outcomes -> {
                assertThat(outcomes.subList(0, bad))
                        .extracting(outcome -> Script.definiteError(outcome).code())
                        .containsOnly(ErrorCode.ABORT);
                assertThat(outcomes.getLast()).isEqualTo(new Outcome.Ok<>(4L));
            });
        });
    }

    /** Runs replicas whose first calls hang, as often as the map says. */
    private static void simulateHangs(Map<String, Integer> hangs, BiConsumer<Script, NodeClient<Long, Long>> scenario) {
        ServiceFactory<ReplicaProtocol, Runnable> replicas = node -> {
            var left = new AtomicInteger(hangs.getOrDefault(node.nodeId(), 0));
            return new ReplicaService<>(node, adder(() -> {
                if (left.getAndDecrement() > 0) {
                    throw Office.hang();
                }
            }));
        };
        Script.runThrowing(1, replicas, script -> scenario.accept(script, script.client(adder(() -> {}))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n0", "n1", "n2"})
    void commandThatHangsAtAMajorityButReturnsAtOneMemberIsRepeated(String lucky) {
        var hangs = new TreeMap<String, Integer>();
        Script.NODES.forEach(node -> hangs.put(node, node.equals(lucky) ? 1 : 3));
        simulateHangs(hangs, (script, client) -> {
            script.expect(() -> client.submit(1L), 1L);
            script.pause(Duration.ofSeconds(3));
            Script.NODES.forEach(
                    node -> script.expect(() -> script.operator(Wire.MAIN).problems(node), List.of()));
        });
    }

    @Test
    void commandThatHangsIsRefusedOnlyWhenItHasHungAtEveryMember() {
        simulateHangs(Map.of("n0", 2, "n1", 2, "n2", 2), (script, client) -> {
            var reply = new Promise<Long>();
            script.pause(Duration.ofSeconds(3));
            script.inject(new Fault.Crash("n2"));
            script.then(() -> client.submit(7L).whenDone(reply::complete));
            script.pause(Duration.ofSeconds(10));
            script.then(() -> assertThat(reply.isDone()).isFalse());
            script.inject(new Fault.Restart("n2"));
            script.expectError(() -> reply, "HungCall");
            script.expect(() -> client.submit(1L), 1L);
        });
    }

    @Test
    @EveryCommit
    void burstOfBadCommandsNeedsNoOperatorAfterARestartOfAllMembers() {
        var calls = new AtomicInteger();
        var spec = adder(calls::incrementAndGet);
        Script.runThrowing(spec, script -> {
            var client = script.client(spec);
            var burst = new Promise<List<Outcome<Long>>>();
            script.expect(() -> client.submit(7L), 7L);
            script.then(() -> submit(client, 100, -1).whenDone(burst::complete));
            script.until(() -> calls.get() > 2 * Script.NODES.size()); // the first rollback has begun
            script.then(() -> assertThat(burst.isDone()).isFalse());
            script.restartAll();
            script.get(() -> burst, replies -> replies.forEach(Script::definiteError));
            script.expect(() -> client.submit(0L), 7L);
        });
    }
}
