package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.health.Health;
import dev.gyre.core.health.Severity;
import dev.gyre.core.simulation.AdminFault;
import dev.gyre.core.simulation.AdminPlan;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.catalogue.Catalogue;
import dev.gyre.raft.shared.GroupCensus;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One simulated run of a cluster with several groups: a healthy one, a troubled one whose machines have {@link Mishaps}, and
 * passing ones that the {@link TenantOperator} creates and drops. The seed chooses what else happens.
 */
final class TenantRun {

    private static final String HEALTHY = "healthy";
    private static final String TROUBLED = "troubled";
    private static final String SUCCESSOR = "n3";

    /** By then, the nodes of a calm run have founded their groups. */
    private static final Duration START_UP = Duration.ofSeconds(3);

    /** In a calm run, the healthy group answers within this time. */
    private static final Duration PROMPTLY = Duration.ofMillis(500);

    private enum Event {
        /** No fault strikes the nodes, so only the other groups could disturb the healthy one. */
        CALM,
        FAULTS,
        REPLACEMENT,
        WIPE,
        WIPE_IN_OUTAGE
    }

    private final long seed;
    private final Set<String> exercised = new TreeSet<>();
    private final Event event;
    private final Duration eventTime;
    private final String lostNode;
    private final OfficeKind kind;
    private final Mishaps mishaps;

    /** Whether every node adds the healthy group itself, as programs do that know no catalogue. */
    private final boolean isAdopted;

    private final int idleGroups;
    private final OfficeHistory healthy = new OfficeHistory(this::nowNanos);
    private final OfficeHistory troubled = new OfficeHistory(this::nowNanos);
    private final Map<String, DiskOffice.Disk> disks = new TreeMap<>();
    private final Map<String, Health> healths = new TreeMap<>();
    private final Map<String, Set<String>> missingGroups = new TreeMap<>();
    private final List<OfficeLoad> loads = new ArrayList<>();
    private @Nullable SimulationRun<ReplicaProtocol> run;
    private @Nullable TenantOperator operator;

    TenantRun(long seed) {
        this.seed = seed;
        var random = new SplittableRandom(seed);
        event = Event.values()[Math.floorMod(seed, Event.values().length)];
        eventTime = Duration.ofMillis(random.nextInt(1000, 10_000));
        lostNode = Script.NODES.get(random.nextInt(3));
        kind = List.of(OfficeKind.MAPS, OfficeKind.CODEC, OfficeKind.DISK, OfficeKind.DISK)
                .get(random.nextInt(4));
        mishaps = new Mishaps(random, kind.calls(), Script.NODES.get(random.nextInt(3)), exercised);
        isAdopted = random.nextBoolean();
        idleGroups = random.nextInt(4) == 0 ? GroupCensus.MANY_GROUPS - 4 : 0;
    }

    private long nowNanos() {
        return run == null ? 0 : run.nowNanos();
    }

    private TenantOperator operator() {
        return Objects.requireNonNull(operator);
    }

    /** Runs the seed, and returns the names of the rare situations that it has reached. */
    Set<String> run() {
        var simulation = Simulation.of(ReplicaProtocol.class, this::replicas)
                .nodes(3)
                .allow(SimulationProblem.EXCEPTION_SURVIVED)
                .chaos(OfficeRun.CHAOS)
                .settle(Duration.ofSeconds(90));
        if (event == Event.CALM) {
            simulation.faults(FaultPlan.NONE);
        } else {
            simulation.nemesis("all").administration(plan());
        }
        try {
            simulation.run(seed, this::play);
        } catch (AssertionError failure) {
            throw new AssertionError(
                    event + " of " + lostNode + " at " + eventTime + ", " + kind + ", " + mishaps + ": "
                            + failure.getMessage(),
                    failure);
        }
        return exercised;
    }

    private boolean losesDisk() {
        return event == Event.WIPE || event == Event.WIPE_IN_OUTAGE;
    }

    private AdminPlan plan() {
        var lagging = List.of(lostNode.equals("n0") ? "n1" : "n0");
        return switch (event) {
            case CALM, FAULTS -> AdminPlan.NONE;
            case REPLACEMENT -> AdminPlan.NONE.with(eventTime, new AdminFault.Add(SUCCESSOR, Script.NODES, true));
            case WIPE -> AdminPlan.NONE.with(eventTime, new AdminFault.Wipe(lostNode));
            case WIPE_IN_OUTAGE -> AdminPlan.NONE.with(eventTime, new AdminFault.WipeInOutage(lostNode, lagging));
        };
    }

    private ReplicaService<?, ?, ?> replicas(NodeContext<ReplicaProtocol, Runnable> node) {
        var id = node.nodeId();
        if (node.storage().list().isEmpty()) {
            disks.remove(id); // the files of the machine are wiped together with the logs
        }
        healths.put(id, Health.of(node));
        var slowCalls = new SlowCalls(node);
        var main = new ReplicaService<>(slowCalls.node(), TenantOperator.SPEC);
        if (losesDisk()) {
            var missing = missingGroups.computeIfAbsent(
                    id, first -> new TreeSet<>(List.of(Catalogue.GROUP, HEALTHY, TROUBLED)));
            SimulationHooks.of(node).administer(new TenantProgress(main, missing));
        }
        var disk = disks.computeIfAbsent(id, absent -> new DiskOffice.Disk());
        var healthySpec = OfficeKind.MAPS.spec(disk, healthy::applied, call -> {});
        if (isAdopted) {
            healthy.observe(main.addGroup(HEALTHY, healthySpec));
        } else {
            main.hostGroups(HEALTHY, healthySpec, (name, replica) -> healthy.observe(replica));
        }
        Consumer<Mishaps.Call> calls = call ->
                mishaps.strike(call, id, nowNanos(), duration -> slowCalls.hang(duration) || block(call, id, duration));
        var spec = kind.spec(disk, troubled::applied, calls).withRollback(true).withHashInterval(Duration.ofSeconds(2));
        main.hostGroups(
                TROUBLED, spec.withQuota(isOverQuota() ? 1 : 1 << 20), (name, replica) -> troubled.observe(replica));
        main.hostGroups(
                TenantOperator.PASSING,
                TenantOperator.SPEC,
                (name, replica) -> replica.onLeadership(token -> token.ifPresent(
                        value -> operator().led(name, replica.raft().groupNumber()))));
        return main;
    }

    /** Only a machine above its quota is asked about the growth of its commands. */
    private boolean isOverQuota() {
        return mishaps.includes(Mishaps.Call.GROWTH);
    }

    /**
     * Stands for a call that blocks the node's thread. If the watchdog covers it, it ends as interrupted: after a second, or
     * after its whole time if it ignores that.
     */
    private boolean block(Mishaps.Call call, String node, Duration duration) {
        if (!call.isWatched() || kind == OfficeKind.DISK) {
            return pause(node, duration);
        }
        pause(node, duration.toMillis() % 2 == 0 ? Duration.ofSeconds(1) : duration);
        exercised.add(Mishaps.situation(call, true));
        throw Office.hang();
    }

    /** Stops all groups of a node. A calm run omits that, and so checks the time after the watchdog has acted. */
    private boolean pause(String node, Duration duration) {
        var current = run;
        if (current == null || event == Event.CALM) {
            return false;
        }
        current.after(Duration.ZERO, () -> current.inject(new Fault.Pause(node)));
        current.after(duration, () -> current.inject(new Fault.Resume(node)));
        return true;
    }

    private void play(SimulationRun<ReplicaProtocol> started) {
        run = started;
        operator = new TenantOperator(started, exercised);
        for (var group : isAdopted ? List.of(TROUBLED) : List.of(HEALTHY, TROUBLED)) {
            operator().create(group, group, () -> {});
        }
        for (int i = 0; i < idleGroups; i++) {
            operator().create("idle" + i, TenantOperator.PASSING, () -> exercised.add("idle groups sleep"));
        }
        operator().churn();
        loads.add(new OfficeLoad(
                started, HEALTHY, new OfficeRun.World(List.of(), false, true, false, false), healthy, exercised));
        var world = new OfficeRun.World(List.of(), kind != OfficeKind.MAPS, false, !isOverQuota(), true);
        loads.add(new OfficeLoad(started, TROUBLED, world, troubled, exercised).withFailingRestores());
        if (event == Event.CALM) {
            started.after(START_UP, () -> probeHealthyGroup(started));
        } else if (event == Event.REPLACEMENT) {
            when(
                    started,
                    () -> !started.administered().isEmpty(),
                    () -> operator().replace(lostNode, SUCCESSOR, List.of(HEALTHY, TROUBLED)));
        }
        started.after(OfficeRun.CHAOS.plus(PROMPTLY), () -> {
            operator().restartAsAdvised(new Operator(started, Wire.MAIN));
            if (losesDisk() || event == Event.REPLACEMENT) {
                dropLostGroups(started);
            }
            when(started, this::isOperatorDone, () -> loads.forEach(OfficeLoad::requireService));
            OfficeRun.finishWhenComplete(started, loads);
        });
        watchForDamage(started);
        started.check(() -> check(started));
    }

    /** No fault of these runs corrupts a disk, so no log may be damaged, or lack an unknown number of entries. */
    private void watchForDamage(SimulationRun<?> started) {
        healths.forEach((node, health) -> assertThat(health.findings(Severity.WARNING))
                .as("the problems of %s", node)
                .noneMatch(finding -> finding.problem().is(RaftProblem.LOG_DAMAGED)
                        || (finding.problem().is(RaftProblem.ENTRIES_MISSING)
                                && finding.text().contains(Long.toString(Long.MAX_VALUE)))));
        started.after(Duration.ofSeconds(1), () -> watchForDamage(started));
    }

    private boolean isOperatorDone() {
        return operator().openSteps().isEmpty()
                && missingGroups.values().stream().allMatch(Set::isEmpty)
                && (event != Event.REPLACEMENT || exercised.contains("a node is replaced"));
    }

    private static void when(SimulationRun<?> run, BooleanSupplier condition, Runnable action) {
        run.after(Duration.ofMillis(100), condition.getAsBoolean() ? action : () -> when(run, condition, action));
    }

    private void probeHealthyGroup(SimulationRun<ReplicaProtocol> started) {
        var client = NodeClient.in(started, HEALTHY, TenantOperator.SPEC);
        started.every(PROMPTLY, () -> {
            client.submit(new Office.GetCount(), PROMPTLY)
                    .whenDone(outcome -> assertThat(outcome)
                            .as("a command of the healthy group")
                            .isInstanceOf(Outcome.Ok.class));
            assertThat(healthy.tasks().starts())
                    .as("the tasks of the healthy group")
                    .hasSize(1);
            healths.forEach((node, health) -> {
                assertThat(health.notReadyReasons(HEALTHY))
                        .as("the healthy group at %s", node)
                        .contains(List.of());
                if (health.groupsNotReady().containsKey(TROUBLED)
                        && health.notReadyReasons().isEmpty()) {
                    exercised.add("a node is ready beside a group that is not");
                }
            });
        });
    }

    private void check(SimulationRun<?> ended) {
        troubled.requireNoViolation();
        if (losesDisk() && !ended.administered().isEmpty()) {
            exercised.add("a node loses its disk");
        }
        try {
            checkLoads();
        } catch (AssertionError failure) {
            var text = new StringBuilder(String.valueOf(failure.getMessage()));
            healths.forEach((node, health) -> text.append(
                    "\n" + node + ": " + health.groupsNotReady().values() + health.findings(Severity.WARNING)));
            throw new AssertionError(text.toString(), failure);
        }
    }

    private void checkLoads() {
        if (!loads.stream().allMatch(OfficeLoad::isComplete)) {
            assertThat(operator().openSteps()).as("the operator's open steps").isEmpty();
        }
        loads.forEach(OfficeLoad::check);
    }

    /** Drops the passing groups that have lost a founder, to a wipe or a replacement, before the others had caught up. */
    private void dropLostGroups(SimulationRun<?> started) {
        var lackedOnce = new TreeSet<String>();
        healths.values()
                .forEach(health -> health.groupsNotReady().forEach((group, reason) -> {
                    boolean lacksLog = Stream.concat(Stream.of(reason), health.findings(Severity.WARNING).stream())
                            .filter(finding -> finding.component().equals(reason.component()))
                            .anyMatch(finding -> finding.problem().is(RaftProblem.EMPTY_FOLDER)
                                    || finding.problem().is(RaftProblem.ENTRIES_MISSING));
                    boolean awaitsLostNode = event == Event.REPLACEMENT
                            && reason.problem().is(RaftProblem.FOUNDING_BLOCKED)
                            && reason.problem().text().contains("[" + lostNode + "]");
                    if (awaitsLostNode || (lacksLog && !lackedOnce.add(group))) {
                        operator().abandon(group);
                    }
                }));
        started.after(Duration.ofSeconds(5), () -> dropLostGroups(started));
    }
}
