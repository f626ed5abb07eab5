package dev.gyre.raft;

import dev.gyre.core.SimulationProblem;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Report;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostMessage.HostChange;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.HostMessage.HostRead;
import dev.gyre.raft.HostMessage.HostTransfer;
import dev.gyre.testsupport.FaultMix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The run of one seed. Under faults, clients propose, read, and change members and leaders at all nodes. Afterwards the
 * groups must serve again.
 */
final class ServiceRun {
    private static final Duration CHAOS = Duration.ofSeconds(5);
    private static final Duration SETTLE = Duration.ofSeconds(4);
    private static final Duration FORGET = Duration.ofMillis(1);

    private final long seed;
    private final Variant variant;
    private final boolean rots;
    private final ServicePlan plan;
    private final ServiceWorld world;

    /** Additional conditions of a run. */
    enum Variant {
        USUAL,
        /** The extra faults occur too. The pinned seeds and those of the mutants were recorded without them. */
        EXTRA_FAULTS,
        /** The faults come from the nemesis. */
        NEMESIS,
        /** Leaders serve reads from their leases, under those faults of the nemesis that leave the clocks sound. */
        LEASES,
        /** Bits flip on the disks of nodes, while they run and while they are down. */
        ROT,
        /** Bits flip, and one node dies for good. */
        ROT_AND_DEATH,
        /** Clients ask seldom, so that groups fall asleep between two requests. */
        SPORADIC
    }

    ServiceRun(long seed) {
        this(seed, Variant.USUAL);
    }

    ServiceRun(long seed, Variant variant) {
        this.seed = seed;
        this.variant = variant;
        this.rots = variant == Variant.ROT || variant == Variant.ROT_AND_DEATH;
        this.plan = ServicePlan.draw(seed, variant == Variant.LEASES);
        this.world = new ServiceWorld(plan, rots);
    }

    ServicePlan plan() {
        return plan;
    }

    /** Runs the simulation. Call this only once. */
    Report run() {
        var simulation = Simulation.<HostMessage, Runnable>of(HostMessage.class, node -> new GroupHost(node, world))
                .nodes(plan.nodes())
                .latency(Latency.exponential(Duration.ofMillis(plan.latencyMillis())))
                .nemesis(faults())
                .chaos(CHAOS)
                .settle(SETTLE);
        boolean isCalm = plan.kind() == ServicePlan.Kind.CALM;
        if (variant == Variant.NEMESIS && !isCalm) {
            simulation.nemesis(FaultMix.of(seed).names());
        } else if (variant == Variant.LEASES && !isCalm) {
            simulation.nemesis("slow-steps", "kill-process", "pause", "partition", "leader", "reorder");
        }
        if (variant == Variant.ROT_AND_DEATH) {
            simulation.allow(SimulationProblem.STOP_UNEXPLAINED); // the world keeps the dead node from starting
        }
        return simulation.run(seed, this::play);
    }

    /** A calm plan stays without faults, because its oracle requires every proposal to have a known outcome. */
    private String[] faults() {
        var faults = new ArrayList<>(plan.faults());
        if (!faults.isEmpty() && rots) {
            faults.add("flipped-bit");
        }
        if (!faults.isEmpty() && variant == Variant.EXTRA_FAULTS) {
            faults.addAll(List.of("power", "lost-writes", "leader"));
        }
        return faults.toArray(String[]::new);
    }

    static void runSeed(long seed) {
        new ServiceRun(seed).run();
    }

    /** Runs the simulation like {@link #run}, and adds its counts to {@code totals}. A failure names the plan. */
    void runAndCount(Map<String, Long> totals) {
        try {
            run();
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError(plan + "\n" + failure.getMessage(), failure);
        }
        world.counts().forEach((what, count) -> totals.merge(what, count, Long::sum));
    }

    private void play(SimulationRun<HostMessage> run) {
        var client = run.client();
        var random = run.random();
        if (variant == Variant.ROT_AND_DEATH && !plan.faults().isEmpty()) {
            var victim = run.anyNode();
            run.after(Duration.ofMillis(random.nextLong(CHAOS.toMillis())), () -> {
                run.inject(new Fault.Crash(victim));
                world.diesForGood(victim);
            });
        }
        run.every(Duration.ofMillis(variant == Variant.SPORADIC ? 700 : 20), () -> {
            var group = any(run, plan.groups());
            int bytes = plan.valueBytesMax() == 0 ? 0 : random.nextInt(plan.valueBytesMax());
            if (random.nextInt(40) == 0) {
                bytes = 130;
            }
            client.call(run.anyNode(), new HostPropose(group, 1 + random.nextInt(plan.burstMax()), bytes), FORGET);
            client.call(run.anyNode(), new HostRead(any(run, plan.groups()), 1 + random.nextInt(2)), FORGET);
        });
        switch (plan.kind()) {
            case CALM -> {}
            case PLAIN, CHURN -> run.every(Duration.ofMillis(600), () -> changeSomething(run, client));
            case RESTLESS -> run.every(Duration.ofMillis(120), () -> transfer(run, client));
            case LATE -> new LateWeather(run, world).play(() -> transfer(run, client));
            case FLOOD ->
                run.every(Duration.ofSeconds(2), () -> {
                    client.call(run.anyNode(), new HostPropose(any(run, plan.groups()), ServicePlan.FLOOD, 0), FORGET);
                    transfer(run, client);
                });
        }
        run.whenSettled(world::settled);
        run.whenSettled(() -> living().forEach(group -> serveAgain(run, group)));
        run.check(() -> living().forEach(world::requireHealed));
    }

    private List<String> living() {
        return plan.groups().stream()
                .filter(group -> !world.isBeyondRepair(group))
                .toList();
    }

    private void changeSomething(SimulationRun<HostMessage> run, SimulatedClient<HostMessage> client) {
        var random = run.random();
        if (plan.kind() == ServicePlan.Kind.CHURN && random.nextInt(3) != 0) {
            var group = any(run, plan.groups());
            var voters = someOf(run);
            var learners = run.nodeIds().stream()
                    .filter(node -> !voters.contains(node) && random.nextInt(3) == 0)
                    .toList();
            run.nodeIds().forEach(node -> client.call(node, new HostChange(group, voters, learners), FORGET));
        } else {
            transfer(run, client);
        }
    }

    private void transfer(SimulationRun<HostMessage> run, SimulatedClient<HostMessage> client) {
        var group = any(run, plan.groups());
        var target = run.anyNode();
        run.nodeIds().forEach(node -> client.call(node, new HostTransfer(group, target), FORGET));
    }

    private void serveAgain(SimulationRun<HostMessage> run, String group) {
        var client = run.client();
        for (var member : world.members(group)) {
            client.call(member, new HostPropose(group, 1, 10), FORGET);
            client.call(member, new HostRead(group, 2), FORGET);
        }
    }

    private static String any(SimulationRun<HostMessage> run, List<String> of) {
        return of.get(run.random().nextInt(of.size()));
    }

    private List<String> someOf(SimulationRun<HostMessage> run) {
        List<String> left = new ArrayList<>(run.nodeIds());
        int least = rots ? 3 : 1; // if one node cannot repair its log, the others continue
        int count = least + run.random().nextInt(plan.nodes() - least + 1);
        while (left.size() > count) {
            left.remove(run.random().nextInt(left.size()));
        }
        return left;
    }
}
