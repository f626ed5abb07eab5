package dev.gyre.raft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.engine.Checksum;
import dev.gyre.raft.replicated.CopiedStateTest.Msg;
import dev.gyre.raft.replicated.CopiedStateTest.Numbers;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The times at which the members of a {@link ReplicatedNode} compare their states. */
@EveryCommit
class StateHashTest {
    @Test
    void statesAreComparedOnceAfterAWriteAndNotWhileTheyStayTheSame() {
        var keys = new TreeSet<Long>();
        Simulation.of(
                        Msg.class,
                        (NodeContext<Msg, RaftEvent<Command<Msg>>> node) -> new ReplicatedNode<>(
                                node, Msg.class, Numbers.class, new Numbers(new ArrayList<>(), false)))
                .nodes(3)
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(130))
                .sweep(1, 1, run -> {
                    run.observe(new SimulatedNetwork.Observer() {
                        @Override
                        public void sent(long number, Letter letter) {
                            if (letter.payload() instanceof GroupRequest.AskState ask) {
                                ask.claim()
                                        .ifPresent(claim -> keys.addAll(Checksum.decode(claim.checksums())
                                                .keySet()));
                            }
                        }
                    });
                    run.after(Duration.ofSeconds(5), () -> {
                        var unused = run.client().call("n0", new Msg.Add(1), Duration.ofSeconds(2));
                    });
                });

        assertThat(keys.headSet(0L)).as("the keys of states").hasSize(1);
        assertThat(keys.tailSet(0L)).as("the keys of replies").hasSize(1);
    }
}
