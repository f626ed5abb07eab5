package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.StorageException;
import dev.gyre.core.health.Health;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostValue.HostPut;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adding, stopping and deleting groups while their nodes run. */
class GroupLifecycleTest {
    private static final Seeds SEEDS = Seeds.of(2, 30);
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final RaftOptions<HostPut> G = RaftOptions.of(HostPut.class).named("g");
    private static final String SECRET = "a value of the group g";

    private final Map<String, Host> hosts = new TreeMap<>();
    private final List<Outcome<?>> outcomes = new ArrayList<>();
    private final List<Letter> sent = new ArrayList<>();
    private long seed = 1;

    /** The number of groups that each node has besides {@code g}. With 8, they share the journal and sleep. */
    private int otherGroups;

    /** A node whose signals are actions. It records the events of {@code g} since that was last added. */
    private final class Host implements Service<HostMessage, Runnable> {
        final NodeContext<HostMessage, Runnable> node;
        final RaftGroups<Runnable> groups;
        List<RaftEvent<HostPut>> events = new ArrayList<>();

        Host(NodeContext<HostMessage, Runnable> node) {
            this.node = node;
            this.groups = RaftGroups.embed(node);
            IntStream.range(0, otherGroups).forEach(i -> groups.add(G.named("other" + i), event -> () -> {}));
            hosts.put(node.nodeId(), this);
            // The tests call this node from outside, and an idle node would not notice the timers that they set.
            node.timers().every(Duration.ofMillis(10), () -> {});
        }

        RaftService<HostPut> add(RaftOptions<HostPut> options) {
            List<RaftEvent<HostPut>> own = new ArrayList<>();
            events = own;
            return groups.add(options, event -> () -> own.add(event));
        }

        RaftService<HostPut> raft() {
            assertThat(groups.names()).contains("g");
            return groups.addIfAbsent(G, event -> () -> {
                throw new AssertionError("the events of an existing group stay where they go");
            });
        }

        boolean leads() {
            return groups.names().contains("g")
                    && groups.status("g")
                            .filter(it -> it.core().leadership().role() == RoleName.LEADER)
                            .isPresent();
        }

        List<Long> committed() {
            return events.stream()
                    .flatMap(event -> (event instanceof RaftEvent.Committed<HostPut> it
                                    ? Optional.of(it.entry().id())
                                    : Optional.<Long>empty())
                            .stream())
                    .toList();
        }

        List<String> filesWith(String text) {
            return node.storage().list().stream()
                    .filter(name -> {
                        try (var file = node.storage().open(name)) {
                            var bytes = ByteBuffer.allocate((int) file.size());
                            file.read(0, bytes);
                            return new String(bytes.array(), StandardCharsets.ISO_8859_1).contains(text);
                        }
                    })
                    .toList();
        }

        @Override
        public void step(Event<HostMessage, Runnable> event, Network<HostMessage> network) {
            if (event instanceof Event.Signal<HostMessage, Runnable>(var action)) {
                action.run();
            }
        }
    }

    /** Adds the group at all its members, commits the entry 1, and then runs a scenario. */
    private void play(RaftOptions<HostPut> options, Consumer<SimulationRun<HostMessage>> scenario) {
        var members = options.members().map(Membership::all).map(List::copyOf).orElse(NODES);
        Simulation.<HostMessage, Runnable>of(HostMessage.class, Host::new)
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(12))
                .settle(Duration.ZERO)
                .run(seed, run -> {
                    run.observe(new SimulatedNetwork.Observer() {
                        @Override
                        public void sent(long number, Letter letter) {
                            sent.add(letter);
                        }
                    });
                    after(run, 100, () -> members.forEach(node -> at(node).add(options)));
                    after(run, 1_500, () -> at(members.getFirst()).raft().propose(new HostPut(1, SECRET)));
                    after(run, 4_000, () -> scenario.accept(run));
                });
    }

    private static void after(SimulationRun<?> run, long millis, Runnable action) {
        run.after(Duration.ofMillis(millis), action);
    }

    private Host at(String node) {
        return Objects.requireNonNull(hosts.get(node));
    }

    private Host leader() {
        return hosts.values().stream().filter(Host::leads).findFirst().orElseThrow();
    }

    private List<Host> followers() {
        return hosts.values().stream().filter(host -> !host.leads()).toList();
    }

    private void record(Promise<?> promise) {
        promise.whenDone(outcomes::add);
    }

    private void assertOutcomes(Boolean... values) {
        assertThat(outcomes).map(outcome -> (Object) outcome.orThrow()).containsExactly((Object[]) values);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    void stoppedLeaderHandsOverFinishesItsProposalsAndResumesWhenAddedAgain(int others) {
        otherGroups = others;
        play(G, run -> {
            var stopped = leader();
            stopped.raft().propose(new HostPut(2, ""));
            record(stopped.groups.stop("g"));
            assertThat(stopped.groups.names()).doesNotContain("g");
            after(
                    run,
                    149,
                    () -> assertThat(leader()).as("before any election timeout").isNotSameAs(stopped));
            after(run, 1_000, () -> {
                assertOutcomes(true);
                assertThat(stopped.committed()).containsExactly(1L, 2L);
                assertThat(stopped.events.getLast())
                        .isInstanceOfSatisfying(
                                RaftEvent.LeaderChanged.class,
                                it -> assertThat(it.leader().isEmpty()).isTrue());
                assertThat(stopped.groups.storedNames()).contains("g");
                assertThat(leader().groups.liveMembers("g")).hasSize(2).doesNotContain(stopped.node.nodeId());
                leader().raft().propose(new HostPut(3, ""));
                stopped.add(G);
            });
        });
        assertThat(hosts.values())
                .allSatisfy(host -> assertThat(host.committed()).containsExactly(1L, 2L, 3L));
    }

    @Test
    void groupIsNotReadyWhileItStops() {
        play(G, run -> {
            var host = leader();
            var health = Health.of(host.node);
            assertThat(health.notReadyReasons("g")).isPresent();
            host.groups.stop("g");
            assertThat(health.notReadyReasons("g")).isEmpty();
        });
    }

    @Test
    void handleOfAStoppedGroupRefusesRequestsAndDoesNotReachItsSuccessor() {
        play(G, run -> {
            var host = leader();
            var old = host.raft();
            var oldEvents = host.events;
            host.groups.stop("g");
            host.add(G);
            after(run, 2_000, () -> {
                assertThat(host.raft().isRunning()).isTrue();
                assertThat(old.isRunning()).isFalse();
                assertThat(old.liveMembers()).isEmpty();
                old.snapshot(old.status().appliedIndex(), new byte[1]);
                old.propose(new HostPut(2, ""));
                List.of(
                                old.read(),
                                old.submit(new HostPut(3, "")),
                                old.transferLeadership("n0"),
                                old.removeMember("n0"))
                        .forEach(this::record);
            });
            after(run, 3_000, () -> assertThat(oldEvents.getLast()).isInstanceOf(RaftEvent.ProposalFailed.class));
        });
        assertThat(outcomes)
                .hasSize(4)
                .allSatisfy(outcome -> assertThat(outcome)
                        .isInstanceOfSatisfying(
                                Outcome.Failed.class,
                                failed -> assertThat(failed.error().problem().code())
                                        .isEqualTo(RaftProblem.GROUP_STOPPED.id())));
        assertThat(leader().committed()).containsExactly(1L);
    }

    @Test
    void sleepingFollowersReplaceALeaderThatStoppedWithoutReachingThem() {
        otherGroups = 8;
        play(G, run -> {
            var stopped = leader();
            // Its followers are draining, so it sends them nothing, and its node stays alive for the other groups.
            followers().forEach(host -> host.groups.drain());
            after(run, 2_000, () -> {
                assertThat(leader()).isSameAs(stopped);
                stopped.groups.stop("g");
            });
        });
        assertThat(hosts.values()).filteredOn(Host::leads).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    @EveryCommit
    void deletionRemovesEveryByteOfTheGroupAndNothingElse(int others) {
        otherGroups = others;
        play(G, run -> {
            assertThat(at("n0").filesWith(SECRET)).isNotEmpty();
            at("n0").node.storage().open("g.notes").close();
            record(at("n0").groups.delete("g"));
            assertThat(at("n0").groups.storedNames()).hasSize(others);
            at("n1").groups.stop("g");
            record(at("n1").groups.delete("g"));
            run.inject(new Fault.Crash("n2"));
            run.inject(new Fault.Restart("n2"));
            after(run, 1_000, () -> {
                assertThat(at("n2").groups.storedNames()).contains("g");
                record(at("n2").groups.delete("g"));
            });
            after(run, 2_000, () -> record(at("n2").groups.delete("g")));
            after(run, 3_000, () -> {
                assertOutcomes(true, true, true, false);
                assertThat(hosts.values()).allSatisfy(host -> {
                    assertThat(host.filesWith(SECRET)).isEmpty();
                    assertThat(host.groups.storedNames()).hasSize(others);
                });
                assertThat(at("n0").node.storage().list())
                        .filteredOn(name -> name.startsWith("g."))
                        .containsExactly("g.notes");
            });
        });
    }

    @Test
    void groupOnTwoNodesNeverInvolvesTheThirdAndIsSilentOnceDeleted() {
        play(G.members(Membership.of(List.of("n0", "n1"))), run -> {
            assertThat(sent).noneMatch(letter -> letter.dest().equals("n2"));
            List.of("n0", "n1").forEach(node -> record(at(node).groups.delete("g")));
            after(run, 1_000, sent::clear);
        });
        assertOutcomes(true, true);
        assertThat(sent).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    @Slow
    void crashAtAnyMomentOfADeletionLeavesTheWholeGroupOrNothing(int others) {
        otherGroups = others;
        var results = new ArrayList<List<Long>>();
        for (int millis = 0; millis < 60; millis += 3) {
            long crashMillis = millis;
            seed++;
            var alone = G.members(Membership.of(List.of("n0")));
            play(alone, run -> {
                at("n0").groups.delete("g");
                after(run, crashMillis, () -> {
                    run.inject(new Fault.Crash("n0"));
                    run.inject(new Fault.Restart("n0"));
                });
                after(run, 500, () -> {
                    boolean isStored = at("n0").groups.storedNames().contains("g");
                    at("n0").add(alone);
                    after(run, 1_000, () -> {
                        assertThat(at("n0").leads()).isTrue();
                        assertThat(at("n0").raft().findings()).isEmpty();
                        assertThat(at("n0").committed()).hasSize(isStored ? 1 : 0);
                        results.add(at("n0").committed());
                        run.finish();
                    });
                });
            });
        }
        assertThat(results).contains(List.of(1L), List.of());
    }

    @Test
    void logThatCannotBeOpenedCanBeDeleted() {
        play(G, run -> {
            run.inject(new Fault.Crash("n0"));
            run.inject(new Fault.Restart("n0"));
            after(run, 500, () -> {
                var host = at("n0");
                var storage = host.node.storage();
                // A log names its group, so it does not open under another name.
                storage.list().forEach(name -> storage.rename(name, "h" + name.substring(1)));
                assertThatThrownBy(() -> host.add(G.named("h"))).isInstanceOf(StorageException.class);
                assertThat(host.groups.names()).isEmpty();
                record(host.groups.delete("h"));
                host.add(G);
            });
        });
        assertOutcomes(true);
        assertThat(hosts.values())
                .allSatisfy(host -> assertThat(host.committed()).containsExactly(1L));
    }

    @Test
    @EveryCommit
    void memberThatDeletedItsReplicaDoesNotVoteUntilAllOthersHaveAccountedForIt() {
        play(G, run -> {
            var leader = leader().node.nodeId();
            var forgetful = followers().getFirst();
            run.inject(new Fault.Pause(leader));
            forgetful.groups.delete("g");
            forgetful.add(G);
            after(run, 3_000, () -> {
                assertThat(followers()).hasSize(2);
                assertThat(forgetful.raft().findings())
                        .singleElement()
                        .asString()
                        .contains("[empty-folder]");
                run.inject(new Fault.Resume(leader));
            });
        });
        assertThat(hosts.values())
                .allSatisfy(host -> assertThat(host.committed()).containsExactly(1L));
    }

    @Test
    void soleFounderThatDeletedItsReplicaRejoinsTheGroupThatHasGrown() {
        var alone = G.members(Membership.of(List.of("n0")));
        play(alone, run -> {
            List.of("n1", "n2").forEach(node -> at(node).add(G.members(Membership.NONE)));
            at("n0").raft().changeMembership(Membership.of(NODES));
            after(run, 3_000, () -> {
                at("n0").groups.delete("g");
                at("n0").add(alone);
            });
        });
        assertThat(at("n0").committed()).containsExactly(1L);
        assertThat(at("n0").raft().findings()).isEmpty();
    }

    @Test
    void memberThatMissedTheDeletionIsKeptOutOfTheNewGroupUntilItDeletesTheOldOne() {
        play(G, run -> {
            run.inject(new Fault.Pause("n2"));
            List.of("n0", "n1").forEach(node -> at(node).groups.delete("g"));
            after(run, 1_500, () -> List.of("n0", "n1").forEach(node -> at(node).add(G)));
            after(run, 3_500, () -> {
                at("n0").raft().propose(new HostPut(2, ""));
                run.inject(new Fault.Resume("n2"));
            });
            after(run, 5_000, () -> {
                assertThat(at("n2").committed()).containsExactly(1L);
                assertThat(at("n2").raft().findings())
                        .singleElement()
                        .asString()
                        .contains("[foreign-group]");
                at("n2").groups.delete("g");
                at("n2").add(G);
            });
        });
        assertThat(hosts.values())
                .allSatisfy(host -> assertThat(host.committed()).containsExactly(2L));
    }

    @Test
    @EveryCommit
    void proposalInFlightToADeletedGroupDoesNotEnterItsSuccessor() {
        for (seed = 1; seed <= 6; seed++) {
            play(G, run -> {
                var origin = followers().getFirst();
                run.inject(
                        new Fault.ClogLink(origin.node.nodeId(), leader().node.nodeId()));
                origin.raft().propose(new HostPut(2, ""));
                hosts.values().forEach(host -> host.groups.delete("g"));
                after(run, 1_500, () -> hosts.values().forEach(host -> host.add(G)));
                after(run, 4_000, () -> run.inject(new Fault.HealLinks()));
                after(run, 5_000, () -> leader().raft().propose(new HostPut(3, "")));
            });
            assertThat(hosts.values())
                    .allSatisfy(host -> assertThat(host.committed()).containsExactly(3L));
        }
    }

    @Test
    void groupsThatAdmitTheirMembersOrLiveInMemoryCanBeDeletedAndFoundedAgain() {
        for (var options : List.of(G.admitting(), G.inMemory())) {
            play(options, run -> {
                hosts.values().forEach(host -> host.groups.delete("g"));
                after(run, 1_000, () -> hosts.values().forEach(host -> host.add(options)));
                after(run, 3_000, () -> leader().raft().propose(new HostPut(2, "")));
            });
            assertThat(hosts.values())
                    .allSatisfy(host -> assertThat(host.committed()).containsExactly(2L));
        }
    }

    @Test
    @Sweep
    @EveryCommit
    void groupsAreAddedStoppedAndDeletedUnderFaults() {
        var counts = new TreeMap<String, Long>();
        SEEDS.forEach(
                each -> new GroupChurnRun().run(each).forEach((what, count) -> counts.merge(what, count, Long::sum)));
        if (SEEDS.count() >= 30) {
            assertThat(counts)
                    .containsKeys(
                            "entries",
                            "restores",
                            "stops",
                            "deletions at one member",
                            "new generations",
                            "interrupted deletions");
        }
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void groupsAreAddedStoppedAndDeletedUnderTheNemesis() {
        // In the pinned seeds, heartbeats of a deleted group reach its successor before and after its first commit,
        // and a message of a node that is no member of the successor reaches its founders.
        Seeds.of(2, 20)
                .pinned(344779647, 14, 297691246)
                .forEachInParallel(seed -> new GroupChurnRun().runUnderNemesis(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    @EveryCommit
    void newGroupElectsALeaderAlthoughHeartbeatsOfADeletedOneStillArrive(long networkSeed) {
        seed = networkSeed;
        play(G, run -> {
            run.inject(new Fault.Reordering(0.6, Duration.ofSeconds(2), Duration.ofSeconds(2)));
            after(run, 2_000, () -> {
                var deletions = NODES.stream().map(node -> at(node).groups.delete("g"));
                Promise.all(deletions.toList())
                        .whenDone(all -> after(run, 0, () -> NODES.forEach(node -> at(node).add(G))));
            });
        });

        assertThat(hosts.values()).anyMatch(Host::leads);
    }
}
