package dev.gyre.examples.broadcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.MemoryStorage;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.Topology;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.examples.broadcast.BroadcastNode.Msg;
import dev.gyre.examples.broadcast.BroadcastNode.Signal;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;

/** The node under all usual faults, crashes and failing disks among them: nothing that was acknowledged is lost. */
final class BroadcastCrashTest {
    private static final Seeds SEEDS = Seeds.of(10, 100);

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Options STAR = new Options(Duration.ofMillis(50), Optional.of(Topology.star()));

    private static Simulation<Msg, Signal> cluster(ServiceFactory<Msg, Signal> factory) {
        return Simulation.of(Msg.class, factory).nodes(5).chaos(Duration.ofSeconds(20));
    }

    private static void everyNodeHasAllInTheEnd(SimulationRun<Msg> run) {
        var client = run.client();
        var acknowledged = new TreeSet<Long>();
        run.every(Duration.ofMillis(200), () -> {
            long element = run.nowNanos();
            client.call(run.anyNode(), new Msg.Broadcast(element), SECOND).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    acknowledged.add(element);
                }
            });
        });
        run.whenSettled(() -> run.nodeIds().forEach(node -> {
            var reply = client.call(node, new Msg.Read(), SECOND);
            run.check(() -> assertThat(((Msg.ReadOk) reply.outcome().orThrow()).messages())
                    .containsAll(acknowledged));
        }));
    }

    @Test
    @Sweep
    void nothingAcknowledgedIsLostThoughNodesCrashAndDisksFail() {
        cluster(node -> new BroadcastNode(node, STAR))
                .sweep(SEEDS.first(), SEEDS.count(), BroadcastCrashTest::everyNodeHasAllInTheEnd);
    }

    @Test
    void nodeThatForgetsWhenItCrashesIsFound() {
        var forgetful = cluster(node -> new BroadcastNode(withoutDisk(node), STAR));
        assertThatThrownBy(() -> forgetful.sweep(1, 50, BroadcastCrashTest::everyNodeHasAllInTheEnd))
                .isInstanceOf(SimulationFailure.class);
    }

    /** A neighbour does not send an element back, so a node that forwards one and then loses it never gets it again. */
    @Test
    void recoveredElementIsForwardedOnlyOnceItIsDurable() {
        cluster(node -> new BroadcastNode(node, STAR)).faults(FaultPlan.NONE).run(1, run -> {
            var client = run.client();
            run.inject(new Fault.Crash("n0"));
            client.call("n1", new Msg.Broadcast(7), SECOND).whenDone(stored -> {
                run.inject(new Fault.Crash("n1"));
                run.inject(new Fault.HungDisk("n1", SECOND.multipliedBy(5)));
                run.after(SECOND, () -> List.of("n0", "n1").forEach(node -> run.inject(new Fault.Restart(node))));
            });
            run.after(SECOND.multipliedBy(4), () -> expectElements(run, "n0", List.of()));
            run.whenSettled(() -> expectElements(run, "n0", List.of(7L)));
        });
    }

    private static void expectElements(SimulationRun<Msg> run, String node, List<Long> elements) {
        var reply = run.client().call(node, new Msg.Read(), SECOND);
        run.check(() -> assertThat(reply.outcome().orThrow()).isEqualTo(new Msg.ReadOk(elements)));
    }

    @SuppressWarnings("unchecked") // The mock is of the type of what it stands for.
    private static NodeContext<Msg, Signal> withoutDisk(NodeContext<Msg, Signal> node) {
        NodeContext<Msg, Signal> context = Mockito.mock(NodeContext.class, AdditionalAnswers.delegatesTo(node));
        Mockito.doReturn(new MemoryStorage()).when(context).storage();
        return context;
    }
}
