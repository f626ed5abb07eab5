package dev.gyre.raft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftProblem;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state that plain JSON would change stays the same through crashes, with or without snapshots. */
class ReplicatedStateTest {
    private static final Seeds SEEDS = Seeds.of(1, 10);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    sealed interface Msg {
        record Add(long number, boolean hasNamedOrder) implements Msg {}

        record Read() implements Msg {}

        record Numbers(List<Long> all) implements Msg {}
    }

    record State(SortedMap<String, SortedSet<Long>> sets) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return request instanceof Msg.Read;
        }

        @Override
        public Msg serve(Msg request) {
            if (request instanceof Msg.Add(long number, boolean hasNamedOrder)) {
                Comparator<Long> descending = hasNamedOrder ? Comparator.reverseOrder() : (a, b) -> b.compareTo(a);
                sets.computeIfAbsent("all", key -> new TreeSet<>(descending)).add(number);
                return new Msg.Numbers(List.of());
            }
            return new Msg.Numbers(List.copyOf(sets.getOrDefault("all", new TreeSet<>())));
        }
    }

    private static ReplicatedNode<Msg, State> replica(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
        return new ReplicatedNode<>(node, Msg.class, State.class, new State(new TreeMap<>()));
    }

    @Test
    void failedWriteNamesItsProblem() {
        var outcomes = new ArrayList<Outcome<Msg>>();
        Simulation.of(Msg.class, ReplicatedStateTest::replica)
                .nodes(2)
                .faults(FaultPlan.NONE)
                .run(1, run -> {
                    var client = run.client();
                    run.after(Duration.ofSeconds(3), () -> run.inject(new Fault.Crash("n1")));
                    run.after(
                            Duration.ofSeconds(7),
                            () -> client.call("n0", new Msg.Add(1, true), PATIENCE.multipliedBy(2))
                                    .whenDone(outcomes::add));
                });
        assertThat(outcomes)
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Failed.class,
                        failed -> assertThat(failed.error().problem().code()).isEqualTo(RaftProblem.NO_LEADER.id()));
    }

    /** A snapshot restores a named comparator. With any other, the node has to keep its log instead. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Sweep
    @EveryCommit
    void orderAndAcknowledgedWritesSurvive(boolean hasNamedOrder) {
        Simulation.of(Msg.class, ReplicatedStateTest::replica)
                .nemesis("all")
                .earlySnapshots(true)
                .sweep(SEEDS.first(), SEEDS.count(), run -> {
                    var client = run.client();
                    List<Long> acknowledged = new ArrayList<>();
                    run.every(Duration.ofMillis(200), () -> {
                        long number = run.nowNanos();
                        client.call(run.anyNode(), new Msg.Add(number, hasNamedOrder), PATIENCE)
                                .whenDone(outcome -> {
                                    if (outcome instanceof Outcome.Ok) {
                                        acknowledged.add(number);
                                    }
                                });
                    });
                    run.whenSettled(() -> {
                        var expected = List.copyOf(acknowledged);
                        for (var node : run.nodeIds()) {
                            var reply = client.call(node, new Msg.Read(), PATIENCE);
                            run.check(() -> assertThat(
                                            ((Msg.Numbers) reply.outcome().orThrow()).all())
                                    .isNotEmpty()
                                    .containsAll(expected)
                                    .isSortedAccordingTo(Comparator.reverseOrder()));
                        }
                    });
                });
    }
}
