package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.group.GroupInternals;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Idle groups send no messages of their own, and respond without delay when they are needed. */
class QuiescenceTest {
    private static final Seeds SEEDS = Seeds.of(8, 80);
    private static final List<String> GROUPS =
            IntStream.range(0, 12).mapToObj(i -> "g" + i).toList();
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Probe.All probes = new Probe.All(
            GROUPS.stream().map(RaftOptions.of(HostValue.BINARY)::named).toList());
    private final List<Object> sent = new ArrayList<>();

    /** Runs a scenario after checking that the groups have slept for a second. */
    private void asleep(Consumer<SimulationRun<HostMessage>> play) {
        Simulation.<HostMessage, Runnable>of(HostMessage.class, probes::start)
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(10))
                .run(1, run -> {
                    run.observe(new SimulatedNetwork.Observer() {
                        @Override
                        public void sent(long number, Letter letter) {
                            sent.add(letter.payload());
                        }
                    });
                    awaitSleep(run, () -> play.accept(run));
                });
    }

    private void awaitSleep(SimulationRun<HostMessage> run, Runnable then) {
        run.after(SECOND.multipliedBy(3), sent::clear);
        run.after(SECOND.multipliedBy(4), () -> {
            assertThat(sent).allMatch(QuiescenceTest::isPulse).hasSizeBetween(100, 160);
            then.run();
        });
    }

    private static boolean isPulse(Object message) {
        return message instanceof RaftWire.RaftBeats pulse
                && pulse.beats().isEmpty()
                && List.of().equals(pulse.messages());
    }

    private long elections() {
        return probes.byNode.values().stream().mapToLong(Probe::elections).sum();
    }

    private List<String> leadersSeenBy(String node) {
        return GROUPS.stream()
                .map(group -> probes.at(node)
                        .raft(group)
                        .status()
                        .core()
                        .leadership()
                        .leader()
                        .orElse("nobody"))
                .toList();
    }

    @Test
    void proposalAtAnyNodeWakesItsGroupWithoutAnElection() {
        asleep(run -> {
            long before = elections();
            GROUPS.forEach(group -> run.client().call(run.anyNode(), new HostPropose(group, 1, 1), SECOND));
            // Five messages of 10 ms on average, and sooner than any election could begin.
            run.after(
                    Duration.ofMillis(149),
                    () -> probes.byNode
                            .values()
                            .forEach(probe ->
                                    assertThat(probe.committed.values()).allMatch(ids -> ids.size() == 1)));
            awaitSleep(run, () -> assertThat(elections()).isEqualTo(before));
        });
    }

    @Test
    void crashedLeaderIsReplacedWithoutAnyRequest() {
        asleep(run -> {
            assertThat(leadersSeenBy("n1")).contains("n0");
            run.inject(new Fault.Crash("n0"));
            run.after(SECOND, () -> assertThat(leadersSeenBy("n1")).isSubsetOf("n1", "n2"));
        });
    }

    /** This happens to nodes in one JVM during a garbage collection. They do not resume at the same moment. */
    @Test
    void nodesThatWerePausedTogetherDoNotSuspectEachOther() {
        asleep(run -> {
            var nodes = List.of("n0", "n1", "n2");
            for (int i = 0; i < nodes.size(); i++) {
                var node = nodes.get(i);
                run.inject(new Fault.Pause(node));
                run.after(Duration.ofMillis(400 + 10 * i), () -> run.inject(new Fault.Resume(node)));
            }
            run.after(SECOND, () -> assertThat(sent).allMatch(QuiescenceTest::isPulse));
        });
    }

    @Test
    void crashedLeaderIsDetectedByNodesThatArePausedMostOfTheTime() {
        asleep(run -> {
            run.inject(new Fault.Crash("n0"));
            for (int millis = 0; millis < 3_000; millis += 300) {
                run.after(Duration.ofMillis(millis), () -> run.inject(new Fault.Pause("n1")));
                run.after(Duration.ofMillis(millis + 290), () -> run.inject(new Fault.Resume("n1")));
            }
            run.inject(new Fault.Pause("n2"));
            run.after(SECOND, () -> assertThat(leadersSeenBy("n1")).doesNotContain("n0"));
        });
    }

    @Test
    void leaderThatIsCutOffStepsDown() {
        asleep(run -> {
            assertThat(leadersSeenBy("n0")).contains("n0");
            run.inject(new Fault.Partition(List.of(List.of("n0"), List.of("n1", "n2"))));
            run.after(SECOND, () -> assertThat(leadersSeenBy("n0")).containsOnly("nobody"));
        });
    }

    @Test
    void nodeThatRestartsAtOnceFindsItsLeadersAndSleepsAgain() {
        asleep(run -> {
            run.inject(new Fault.Crash("n0"));
            run.inject(new Fault.Restart("n0"));
            awaitSleep(
                    run,
                    () -> assertThat(leadersSeenBy("n0"))
                            .isEqualTo(leadersSeenBy("n1"))
                            .doesNotContain("nobody"));
        });
    }

    @Test
    @Sweep
    void groupsThatSleepBetweenRequestsAgreeAndServeUnderAllFaults() {
        SEEDS.forEach(seed -> {
            var run = new ServiceRun(seed, ServiceRun.Variant.SPORADIC);
            if (run.plan().groups().size() > 1) {
                run.run();
            }
        });
    }

    @Test
    void problemOfTheServiceBeginsAndEndsWhileItsGroupSleeps() {
        var problems = new ArrayList<Problem>();
        var internals = new ArrayList<GroupInternals>();
        var counts = new ArrayList<Integer>();
        Runnable count = () ->
                internals.forEach(group -> counts.add(group.health().findings().size()));
        Simulation.<HostMessage, Runnable>of(HostMessage.class, node -> {
                    var probe = probes.start(node);
                    internals.add(probe.raft("g0").internals());
                    internals.getLast().addServiceProblems(() -> problems);
                    return probe;
                })
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(10))
                .run(1, run -> {
                    run.after(Duration.ofSeconds(4), () -> problems.add(Problem.unclassified("full")));
                    run.after(Duration.ofMillis(5_500), count);
                    run.after(Duration.ofSeconds(6), problems::clear);
                    run.after(Duration.ofMillis(7_500), count);
                });
        assertThat(counts).containsExactly(1, 1, 1, 0, 0, 0);
    }
}
