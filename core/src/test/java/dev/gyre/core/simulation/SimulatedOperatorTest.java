package dev.gyre.core.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Administration;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.simulation.AdminFault.Add;
import dev.gyre.core.simulation.AdminFault.Remove;
import dev.gyre.core.simulation.AdminFault.Shutdown;
import dev.gyre.core.simulation.AdminFault.Wipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the operator on a service that keeps its members in this test, and records how its nodes are started. */
class SimulatedOperatorTest {
    private static final List<String> FOUNDERS = List.of("n0", "n1", "n2");

    private final TreeSet<String> voters = new TreeSet<>();
    private final List<Start> starts = new ArrayList<>();
    private final List<Long> addRequests = new ArrayList<>();

    /** The time that a node needs to catch up after it has started on an empty disk, except at the very beginning. */
    private Duration recovery = Duration.ZERO;

    private int refusals;
    private boolean isFounded;

    record Ping() {}

    private record Start(String node, long atNanos, boolean isEmpty, List<String> nodeIds, List<String> arguments) {}

    private Service<Ping, Void> member(NodeContext<Ping, Void> node) {
        boolean isEmpty = node.storage().list().isEmpty();
        starts.add(new Start(node.nodeId(), node.nowNanos(), isEmpty, node.nodeIds(), node.arguments()));
        node.storage().open("data");
        var unused = node.storage().sync();
        long readyNanos = isEmpty && (isFounded || node.nowNanos() > 0) ? node.nowNanos() + recovery.toNanos() : 0;
        SimulationHooks.of(node).administer(new Administration() {
            @Override
            public Promise<Members> members() {
                return Promise.of(new Outcome.Ok<>(new Members(List.copyOf(voters), 1)));
            }

            @Override
            public Promise<?> add(String newcomer) {
                addRequests.add(node.nowNanos());
                return refusals-- > 0
                        ? Promise.of(Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "not now")))
                        : Promise.of(new Outcome.Ok<>(voters.add(newcomer)));
            }

            @Override
            public Promise<?> remove(String member) {
                return Promise.of(new Outcome.Ok<>(voters.remove(member)));
            }

            @Override
            public OptionalLong progress() {
                return OptionalLong.of(node.nowNanos() >= readyNanos ? 1 : 0);
            }
        });
        return (event, network) -> {};
    }

    private Simulation<Ping, Void> cluster(AdminFault... faults) {
        var plan = AdminPlan.NONE;
        for (var fault : faults) {
            plan = plan.with(ofSeconds(1), fault);
        }
        return Simulation.of(Ping.class, this::member)
                .arguments("--fast")
                .faults(FaultPlan.NONE)
                .administration(plan);
    }

    private void found(SimulationRun<Ping> run) {
        voters.clear();
        voters.addAll(run.nodeIds());
        starts.clear();
    }

    @Test
    void aNewcomerJoinsWithItsOwnPeerListAndBecomesANodeOfTheRun() {
        refusals = 2;
        cluster(new Add("extra", List.of("n1"), true)).run(1, run -> {
            found(run);
            run.check(() -> assertThat(run.nodeIds()).containsExactly("extra", "n0", "n1", "n2"));
        });

        assertThat(starts).singleElement().satisfies(start -> {
            assertThat(start.nodeIds).containsExactly("extra", "n1");
            assertThat(start.arguments).containsExactly("--fast", Administration.JOIN);
        });
        assertThat(addRequests).hasSize(3).allMatch(at -> at > starts.getFirst().atNanos);
    }

    @Test
    void aRemovedNodeRejoinsEmptyAndMayBeAddedBeforeItStarts() {
        cluster(new Remove("n0", Shutdown.NEVER), new Add("n0", List.of("n2"), false))
                .run(1, this::found);

        assertThat(starts).singleElement().satisfies(start -> {
            assertThat(start.isEmpty).isTrue();
            assertThat(start.arguments).contains(Administration.JOIN);
            assertThat(start.atNanos).isGreaterThan(addRequests.getFirst());
        });
    }

    @Test
    void wipedMembersRestartAsTheyFirstStarted() {
        cluster(new Add("n3", List.of("n0"), true), new Remove("n0", Shutdown.AFTER), new Wipe("n3"), new Wipe("n1"))
                .run(1, this::found);

        assertThat(starts).extracting(Start::node).containsExactly("n3", "n3", "n1");
        assertThat(starts).allMatch(Start::isEmpty);
        assertThat(starts.get(1).nodeIds).containsExactly("n0", "n3");
        assertThat(starts.get(1).arguments).containsExactly("--fast", Administration.JOIN);
        assertThat(starts.get(2).nodeIds).isEqualTo(FOUNDERS);
        assertThat(starts.get(2).arguments).containsExactly("--fast");
    }

    @Test
    void theNextDiskIsWipedOnlyWhenTheLastMemberHasCaughtUp() {
        recovery = ofSeconds(5);
        cluster(new Wipe("n0"), new Wipe("n1")).run(1, this::found);

        assertThat(starts.get(1).atNanos - starts.get(0).atNanos).isGreaterThanOrEqualTo(recovery.toNanos());
    }

    @Test
    void theOnlyVoterIsKeptAndASoleFounderReturnsWithJoin() {
        cluster(new Wipe("n0"), new Remove("n0", Shutdown.AFTER)).nodes(1).run(1, this::found);
        assertThat(starts).isEmpty();
        assertThat(voters).containsExactly("n0");

        cluster(new Add("n1", List.of("n0"), true), new Wipe("n0"), new Wipe("n0"))
                .nodes(1)
                .run(1, this::found);
        assertThat(starts.getLast().node).isEqualTo("n0");
        assertThat(starts.getLast().arguments).containsExactly("--fast", Administration.JOIN);
    }

    @Test
    void clientsCallRemovedNodesThatRunAndFaultsDoNotRestartStoppedOnes() {
        var called = new TreeSet<String>();
        cluster(new Remove("n0", Shutdown.AFTER), new Remove("n1", Shutdown.NEVER))
                .faults(FaultPlan.NONE.with(ofSeconds(5), new Fault.Restart("n0")))
                .run(1, run -> {
                    found(run);
                    run.after(ofSeconds(6), () -> run.every(Duration.ofMillis(100), () -> called.add(run.anyNode())));
                });

        assertThat(called).containsExactly("n1", "n2");
        assertThat(starts).isEmpty();
    }

    @Test
    void inAnOutageTheWipedAndTheLaggingMembersReturnFirst() {
        cluster(new AdminFault.WipeInOutage("n1", List.of("n2"))).run(1, this::found);

        assertThat(starts).extracting(Start::node).containsExactly("n1", "n2", "n0");
        assertThat(starts).extracting(Start::isEmpty).containsExactly(true, false, false);
        assertThat(starts.get(2).atNanos - starts.get(1).atNanos)
                .isEqualTo(ofSeconds(2).toNanos());
    }

    @Test
    void aCorruptedDiskIsReplacedAndNoOtherIsCorruptedMeanwhile() {
        var flips = FaultPlan.NONE
                .with(ofSeconds(1), new Fault.FlippedBit("n0", 0.5))
                .with(ofSeconds(2), new Fault.FlippedBit("n1", 0.5));
        cluster().faults(flips).run(1, this::found);

        assertThat(starts).extracting(Start::node).containsExactly("n0");
        assertThat(starts).allMatch(Start::isEmpty);
    }

    @Test
    void aMemberThatNeverCatchesUpFailsTheRun() {
        recovery = Duration.ofHours(1);

        assertThatThrownBy(() -> cluster(new Wipe("n1")).run(1, this::found))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll(
                        "still waits for every member to catch up",
                        "n1 is at 0",
                        "1.000 s the operator wipes n1 and restarts n1 as a founder (peers n0, n1, n2)");
    }

    @Test
    void aFailureIsShrunkToTheAdministrationThatCausesIt() {
        var simulation = cluster().nodes(3).nemesis("without-crashes").administration(AdminKind.ALL);

        assertThatThrownBy(() -> simulation.test(run -> {
                    found(run);
                    run.check(() -> assertThat(voters).doesNotContain("n4"));
                }))
                .hasMessageContainingAll("0 fault steps, 1 administration step", "starts n4 to join");
    }

    @Test
    void onlyTheAllowedKindsAreDrawnAndASeedRepeatsThem() {
        var done = new ArrayList<AdminPlan.Step>();
        var simulation = cluster().administration(EnumSet.of(AdminKind.WIPE));
        for (long seed = 1; seed <= 10; seed++) {
            simulation.verify(seed, run -> {
                found(run);
                run.check(() -> done.addAll(run.administered()));
            });
        }

        assertThat(done).isNotEmpty().allMatch(step -> step.fault() instanceof Wipe);
    }

    @Test
    void aServiceWithoutAdministrationIsToldWhatItLacks() {
        var simulation = Simulation.<Ping, Void>of(Ping.class, node -> (event, network) -> {})
                .administration(AdminKind.ALL);

        assertThatThrownBy(() -> simulation.run(1, run -> {}))
                .hasMessageContainingAll("cannot be administered", "SimulationHooks.of(node).administer");
    }

    @Test
    void membershipTakesMembersOutWithoutRestartsAndBringsAllBack() {
        var sizes = new TreeSet<Integer>();
        var simulation = Simulation.of(Ping.class, this::member).nodes(3).nemesis("membership");
        for (long seed = 1; seed <= 10; seed++) {
            refusals = 3;
            simulation.run(seed, run -> {
                found(run);
                run.every(Duration.ofMillis(100), () -> sizes.add(voters.size()));
                run.check(() -> assertThat(Stream.of(run.nodeIds(), List.copyOf(voters)))
                        .containsOnly(FOUNDERS));
            });
            assertThat(starts).isEmpty();
        }

        assertThat(sizes)
                .as("a single voter remains when a removal overtakes an addition")
                .containsExactly(1, 2, 3);
    }

    @Test
    void wipeByNameWaitsUntilTheLastMemberHasCaughtUp() {
        recovery = ofSeconds(5);
        var gaps = new ArrayList<Long>();
        var simulation = Simulation.of(Ping.class, this::member).nemesis("wipe").chaos(ofSeconds(60));
        for (long seed = 1; seed <= 5; seed++) {
            var wipes = new ArrayList<Long>(); // in the time of the run, because a node's clock restarts with it
            isFounded = false;
            simulation.run(seed, run -> {
                found(run);
                isFounded = true;
                run.every(Duration.ofMillis(10), () -> {
                    while (wipes.size() < starts.size()) {
                        wipes.add(run.nowNanos());
                    }
                });
            });
            assertThat(starts).allMatch(Start::isEmpty);
            for (int i = 1; i < wipes.size(); i++) {
                gaps.add(wipes.get(i) - wipes.get(i - 1));
            }
        }

        assertThat(gaps)
                .isNotEmpty()
                .allMatch(gap -> gap >= recovery.minusMillis(10).toNanos());
    }

    @Test
    void faultThatNoRoleSupportsIsAWrongCallInAnySeed() {
        var simulation = Simulation.<Ping, Void>of(Ping.class, node -> (event, network) -> {})
                .nemesis("all", "wipe");
        for (long seed = 1; seed <= 6; seed++) {
            var one = simulation.seeds(List.of(seed));
            assertThatThrownBy(() -> one.test(run -> {}))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("do not support the fault wipe");
        }
    }
}
