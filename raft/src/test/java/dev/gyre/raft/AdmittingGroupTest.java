package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.HostValue.HostPut;
import dev.gyre.raft.core.Membership;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests groups that admit their members automatically, and whose nodes lose their logs. */
@EveryCommit
class AdmittingGroupTest {
    private static final Seeds SEEDS = Seeds.of(2, 20);
    private static final RaftOptions<HostPut> OPTIONS =
            RaftOptions.of(HostValue.BINARY).admitting();

    /** Nodes whose disks are empty when they are started next. */
    private final Set<String> emptied = new TreeSet<>();

    private RaftOptions<HostPut> options = OPTIONS;
    private Probe.All probes = new Probe.All(List.of());

    private void play(long seed, int nodes, List<String> faults, Scenario<HostMessage> scenario) {
        emptied.clear();
        probes = new Probe.All(List.of(options));
        probes.before = node -> {
            if (emptied.remove(node.nodeId())) {
                node.storage().list().forEach(node.storage()::delete);
            }
        };
        Simulation.<HostMessage, Runnable>of(HostMessage.class, probes::start)
                .nodes(nodes)
                .nemesis(faults.toArray(String[]::new))
                .latency(Latency.exponential(Duration.ofMillis(1)))
                .chaos(Duration.ofSeconds(14))
                .settle(Duration.ofSeconds(10))
                .run(seed, scenario);
    }

    private void loseDisk(SimulationRun<HostMessage> run, String node) {
        run.inject(new Fault.Crash(node));
        emptied.add(node);
        run.after(Duration.ofMillis(100), () -> run.inject(new Fault.Restart(node)));
    }

    private static void propose(SimulationRun<HostMessage> run, String node) {
        run.client().call(node, new HostPropose("raft", 10, 1), Duration.ofSeconds(1));
    }

    /** Asserts that all nodes have the same entries, and at least {@code least} of them. */
    private void agree(long seed, int least) {
        var longest = probes.at("n0").committed.get("raft");
        assertThat(longest).as("seed %d", seed).hasSizeGreaterThanOrEqualTo(least);
        probes.byNode
                .values()
                .forEach(probe -> assertThat(probe.committed.get("raft"))
                        .as("seed %d, %s", seed, probe.node)
                        .isEqualTo(longest));
    }

    private Membership members() {
        return probes.leader().raft().status().core().membership();
    }

    @Test
    @Sweep
    void groupKeepsAllEntriesWhileItsNodesLoseTheirLogsInTurn() {
        SEEDS.forEach(seed -> {
            play(seed, 5, List.of(), run -> {
                for (int i = 0; i < 5; i++) {
                    var node = "n" + i;
                    run.after(Duration.ofSeconds(1 + 2 * i), () -> propose(run, node));
                    run.after(Duration.ofSeconds(2 + 2 * i), () -> loseDisk(run, node));
                }
            });
            agree(seed, 50);
            assertThat(members()).as("seed %d", seed).isEqualTo(Membership.of(List.of("n0", "n1", "n2", "n3", "n4")));
        });
    }

    @Test
    @Sweep
    void logsThatAreLostOnABadNetworkAreReplacedToo() {
        SEEDS.forEach(seed -> {
            play(seed, 5, List.of("loss", "duplicate", "pause", "slow-disk"), run -> {
                run.after(Duration.ofSeconds(2), () -> propose(run, "n0"));
                run.after(Duration.ofSeconds(5), () -> loseDisk(run, "n0"));
                run.after(Duration.ofSeconds(10), () -> loseDisk(run, "n1"));
                run.after(Duration.ofSeconds(14), () -> propose(run, "n2"));
            });
            agree(seed, 10);
        });
    }

    /** If the node were out of the group for a moment, a leader that is elected just then would leave it out. */
    @Test
    void nodeThatLosesItsLogTwiceIsAMemberThroughout() {
        var all = List.of("n0", "n1", "n2");
        play(1, 3, List.of(), run -> {
            run.after(Duration.ofSeconds(1), () -> propose(run, "n0"));
            run.after(Duration.ofSeconds(2), () -> loseDisk(run, "n2"));
            run.after(Duration.ofSeconds(5), () -> loseDisk(run, "n2"));
        });
        agree(1, 10);
        assertThat(probes.at("n0").others.stream()
                        .flatMap(event -> event instanceof RaftEvent.MembershipChanged<HostPut> changed
                                ? Stream.of(changed.members())
                                : Stream.empty()))
                .anySatisfy(members -> assertThat(members.learners()).containsExactly("n2"))
                .allSatisfy(members -> assertThat(members.all()).containsExactlyInAnyOrderElementsOf(all));
        assertThat(members()).isEqualTo(Membership.of(all));
    }

    /** Two of three nodes have lost committed entries. Only the third has them, and it has no quorum alone. */
    @Test
    void majorityWithoutLogsFoundsNoNewGroupWhileAMemberIsRunning() {
        play(1, 3, List.of(), run -> {
            run.after(Duration.ofSeconds(1), () -> propose(run, "n0"));
            run.after(Duration.ofSeconds(2), () -> {
                loseDisk(run, "n0");
                loseDisk(run, "n1");
            });
        });
        assertThat(probes.at("n0").raft().isRunning()).isFalse();
        assertThat(probes.at("n1").raft().isRunning()).isFalse();
        assertThat(probes.at("n2").raft().status().core().leadership().leader()).isEqualTo(Optional.empty());
    }

    @Test
    void removedNodeStaysOutUntilItIsAdded() {
        play(1, 3, List.of(), run -> {
            run.after(Duration.ofSeconds(1), () -> probes.leader().raft().removeMember("n2"));
            run.after(Duration.ofSeconds(2), () -> propose(run, "n0"));
            run.after(Duration.ofSeconds(3), () -> loseDisk(run, "n2"));
            run.after(Duration.ofSeconds(9), () -> {
                assertThat(members().all()).containsExactly("n0", "n1");
                assertThat(probes.at("n2").raft().isRunning()).isFalse();
                probes.leader().raft().addMember("n2", Optional.empty());
            });
        });
        agree(1, 10);
        assertThat(members().voters()).containsExactly("n0", "n1", "n2");
    }

    @Test
    void removalOfASpareOutlastsRestarts() {
        options = OPTIONS.members(Membership.of(List.of("n0", "n1")));
        play(1, 3, List.of(), run -> {
            run.inject(new Fault.Crash("n2"));
            run.after(Duration.ofSeconds(1), () -> run.inject(new Fault.Restart("n2")));
            run.after(Duration.ofSeconds(3), () -> {
                assertThat(members().learners()).containsExactly("n2");
                probes.leader().raft().removeMember("n2");
            });
            run.after(Duration.ofSeconds(4), () -> {
                List.of("n0", "n1").forEach(node -> run.inject(new Fault.Crash(node)));
                List.of("n0", "n1").forEach(node -> run.inject(new Fault.Restart(node)));
            });
            run.after(Duration.ofSeconds(6), () -> loseDisk(run, "n2"));
        });
        assertThat(members().all()).containsExactly("n0", "n1");
    }

    @Test
    void groupIsFoundedWithoutANodeThatIsDownAndAdmitsItLater() {
        play(1, 3, List.of(), run -> {
            run.inject(new Fault.Crash("n2"));
            run.after(Duration.ofSeconds(5), () -> propose(run, "n0"));
            run.after(Duration.ofSeconds(7), () -> run.inject(new Fault.Restart("n2")));
        });
        agree(1, 10);
        assertThat(members().voters()).containsExactly("n0", "n1", "n2");
    }
}
