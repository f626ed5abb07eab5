package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftGroups;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks that a cluster job's totals stay exact while its nodes lose their disks in turn and are replaced. */
@Slow
class NewDiskTest {
    private static final Seeds SEEDS = Seeds.of(1, 6);
    private static final Duration AWAY = Duration.ofMillis(300);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Nodes whose disks are empty when they are started next. */
    private final Set<String> emptied = new TreeSet<>();

    private final List<String> answers = new ArrayList<>();
    private JobWorld world = new JobWorld(0, 0);

    sealed interface Msg {
        /** An administrator's command: remove, add or replace. */
        record Change(String command, String node) implements Msg {}

        record Changed(List<String> nodes) implements Msg {}
    }

    private static final class Host implements Service<Msg, Void> {
        private final ClusterJob job;

        Host(NodeContext<Msg, Void> node) {
            job = ClusterJob.embed(node, RaftGroups.embed(node), NumbersJob.WIDE, JobSettings.workers(3));
        }

        @Override
        public void step(Event<Msg, Void> event, Network<Msg> network) {
            if (event instanceof Event.Received<Msg, Void>(var message)
                    && message.payload() instanceof Msg.Change(var command, var node)) {
                change(command, node).whenDone(outcome -> reply(message, outcome, network));
            }
        }

        private Promise<List<String>> change(String command, String node) {
            return switch (command) {
                case "remove" -> job.remove(node);
                case "add" -> job.add(node);
                default -> job.replace(node);
            };
        }

        private static void reply(Message<Msg> message, Outcome<List<String>> outcome, Network<Msg> network) {
            switch (outcome) {
                case Outcome.Ok<List<String>>(var nodes) -> network.reply(message, new Msg.Changed(nodes));
                case Outcome.Failed<List<String>>(var error) -> network.reply(message, error.code(), error.text());
                case Outcome.Unknown<List<String>>(var error) -> network.reply(message, error.code(), error.text());
            }
        }
    }

    private Host start(NodeContext<Msg, Void> node) {
        if (emptied.remove(node.nodeId())) {
            node.storage().list().forEach(node.storage()::delete);
        }
        return new Host(node);
    }

    private void loseDisk(SimulationRun<Msg> run, String node) {
        run.inject(new Fault.Crash(node));
        emptied.add(node);
        run.after(AWAY, () -> run.inject(new Fault.Restart(node)));
    }

    private void ask(SimulationRun<Msg> run, String at, String command, String node) {
        run.client()
                .call(at, new Msg.Change(command, node), PATIENCE)
                .whenDone(outcome -> answers.add(command + " " + outcome));
    }

    private void play(long seed, String... faults) {
        world = new JobWorld(2500, 36);
        answers.clear();
        emptied.clear();
        NumbersJob.runIn(world);
        Simulation.of(Msg.class, this::start)
                .nodes(6)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .nemesis(faults)
                .chaos(Duration.ofSeconds(17))
                .settle(Duration.ofSeconds(20))
                .run(seed, run -> {
                    run.after(Duration.ofSeconds(2), () -> loseDisk(run, "n0"));
                    run.after(Duration.ofSeconds(5), () -> loseDisk(run, "n1"));
                    run.after(Duration.ofSeconds(8), () -> loseDisk(run, "n2"));
                    run.after(Duration.ofSeconds(11), () -> {
                        run.inject(new Fault.Crash("n3"));
                        ask(run, "n1", "remove", "n3");
                    });
                    run.after(Duration.ofSeconds(14), () -> {
                        emptied.add("n3");
                        run.inject(new Fault.Restart("n3"));
                        ask(run, "n5", "replace", "n4");
                    });
                    run.check(() -> JobAccount.check(world.shown, world.records));
                });
    }

    @Test
    @Sweep
    void jobRunsOnWithExactTotalsWhileOneDiskAfterTheOtherIsLost() {
        SEEDS.forEach(seed -> {
            play(seed);
            assertThat(answers)
                    .as("seed %d", seed)
                    .hasSize(2)
                    .allMatch(answer -> answer.contains("Changed"), "done")
                    .anyMatch(answer -> answer.contains("nodes=[n0, n1, n2, n4, n5]"));
        });
    }

    @Test
    @Sweep
    void disksAreReplacedOnABadNetworkToo() {
        SEEDS.forEach(seed -> {
            play(seed, "loss", "duplicate", "slow", "pause");
        });
    }

    @Test
    void nodeCanReplaceAndRemoveItselfButThenChangesNothing() {
        world = new JobWorld(2500, 36);
        NumbersJob.runIn(world);
        Simulation.of(Msg.class, this::start)
                .nodes(4)
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(12))
                .settle(Duration.ofSeconds(40))
                .run(1, run -> {
                    run.after(Duration.ofSeconds(2), () -> ask(run, "n2", "replace", "n2"));
                    run.after(Duration.ofSeconds(6), () -> ask(run, "n3", "remove", "n3"));
                    run.after(
                            Duration.ofSeconds(10),
                            () -> run.client()
                                    .call("n3", new Msg.Change("remove", "n1"), PATIENCE.plusSeconds(5))
                                    .whenDone(outcome -> answers.add("" + outcome)));
                    run.check(() -> JobAccount.check(world.shown, world.records));
                });
        assertThat(answers).hasSize(3);
        assertThat(answers.get(0)).contains("replace", "Changed");
        assertThat(answers.get(1)).contains("remove", "Changed");
        assertThat(answers.get(2)).contains("Failed", "11 temporarily-unavailable");
    }

    @Test
    void nodeThatIsNoneCannotBeRemoved() {
        var told = new ArrayList<Outcome<Msg>>();
        Simulation.of(Msg.class, this::start)
                .nodes(3)
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(2))
                .run(
                        1,
                        run -> run.after(
                                Duration.ofSeconds(1),
                                () -> run.client()
                                        .call("n1", new Msg.Change("remove", "n7"), PATIENCE)
                                        .whenDone(told::add)));
        assertThat(told).singleElement().isInstanceOfSatisfying(Outcome.Failed.class, failed -> {
            assertThat(failed.error().code()).isEqualTo(ErrorCode.NODE_NOT_FOUND);
            assertThat(failed.error().text()).contains("n7 is not a node of this job: specify one of [n0, n1, n2]");
        });
    }
}
