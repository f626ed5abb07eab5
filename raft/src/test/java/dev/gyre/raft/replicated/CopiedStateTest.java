package dev.gyre.raft.replicated;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.NodeContext;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftEvent;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Snapshots of a state that copies itself, and changes while the copy is encoded. */
class CopiedStateTest {
    sealed interface Msg {
        record Add(long number) implements Msg {}

        record Done() implements Msg {}
    }

    record Numbers(List<Long> all, boolean sharesItsList) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return false;
        }

        @Override
        public Msg serve(Msg request) {
            all.add(((Msg.Add) request).number());
            return new Msg.Done();
        }

        @Override
        public Optional<Numbers> copyForSnapshot() {
            return Optional.of(new Numbers(sharesItsList ? all : new ArrayList<>(all), sharesItsList));
        }
    }

    /** The simulator compares each restored state with the state that the replicas had at its index. */
    private static void simulate(boolean sharesItsList, long firstSeed, int seeds) {
        Simulation.of(
                        Msg.class,
                        (NodeContext<Msg, RaftEvent<Command<Msg>>> node) -> new ReplicatedNode<>(
                                node, Msg.class, Numbers.class, new Numbers(new ArrayList<>(), sharesItsList)))
                .nemesis("all")
                .earlySnapshots(true)
                .sweep(firstSeed, seeds, run -> {
                    var client = run.client();
                    run.every(Duration.ofMillis(20), () -> {
                        var unused = client.call(run.anyNode(), new Msg.Add(run.nowNanos()), Duration.ofSeconds(2));
                    });
                });
    }

    @Test
    @Sweep
    @EveryCommit
    void simulatorAcceptsAnIndependentCopy() {
        var seeds = Seeds.of(1, 10);
        simulate(false, seeds.first(), seeds.count());
    }

    @Test
    @Slow
    void simulatorReportsASharedCopy() {
        assertThatThrownBy(() -> simulate(true, 1, 5)).hasMessageContainingAll("replicas of raft differ", "state.all");
    }
}
