package dev.gyre.workloads.sweep;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.host.Application;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.FaultSelection;
import dev.gyre.core.search.World;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.Operators;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.operator.Rescaler;
import dev.gyre.workloads.result.Availability;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A test as its user has specified it, by flags or in Java. Whatever it leaves open comes from a {@link World}.
 *
 * @param workload the name of a known workload
 */
public record TestSpec(String workload, Cluster cluster, Load load, Checks checks) {
    /** The faults that a workload can have besides those of {@link Faults}. */
    public static final List<String> FURTHER_FAULTS =
            Stream.concat(Operators.FAULTS.stream(), Stream.of(Rescaler.NAME)).toList();

    private static final double NANOS_PER_SECOND = 1e9;
    private static final long STRICT_FINAL_WAIT_NANOS = 2_000_000_000L;

    /**
     * The nodes, their network and their faults.
     *
     * @param application the application of which the nodes are one role, if there is one
     * @param latency returns the latency, given that of the world
     * @param hasOwnLatency whether the mean latency does not come from the world
     * @param nemesisInterval the mean time between two steps of a fault
     */
    public record Cluster(
            Optional<List<String>> nodes,
            Optional<Application> application,
            Topology topology,
            UnaryOperator<Latency> latency,
            boolean hasOwnLatency,
            FaultSelection faults,
            Optional<Duration> nemesisInterval) {
        /** Rejects rescales in an application, because any node may be asked for one. */
        public Cluster {
            if (application.isPresent() && faults.names().contains(Rescaler.NAME)) {
                throw new IllegalArgumentException(
                        "the fault " + Rescaler.NAME
                                + " acts on one cluster, and not on an application; remove it, or test that role's service alone");
            }
        }

        /** Returns the number of nodes in the largest role, unless each seed draws it. */
        public Optional<Integer> largestRole() {
            return nodes.flatMap(ids -> Layout.of(ids, application).clusters().stream()
                    .map(List::size)
                    .max(Integer::compare));
        }
    }

    /**
     * The requests.
     *
     * @param workers returns the number of workers, given the number of nodes
     * @param rate the operations per second
     * @param keys returns the keys, given those of the world
     */
    public record Load(
            Optional<IntUnaryOperator> workers,
            Optional<Double> rate,
            Optional<Duration> timeLimit,
            UnaryOperator<World.Keys> keys) {}

    /**
     * The guarantees, and the times within which the nodes must meet them.
     *
     * @param finalWait the time for recovery before the final reads
     */
    public record Checks(
            Set<ConsistencyModel> models,
            Optional<Availability> availability,
            Duration finalWait,
            RunPlan.Conditions conditions) {}

    /** The parameters of one run, and the settings of its workload. */
    public record Drawn(RunPlan plan, Workloads.Settings options) {}

    /**
     * Returns the simulated run of a seed.
     *
     * @param varies whether the seed draws its world, instead of having Maelstrom's defaults and all named faults
     */
    public Drawn simulated(long seed, boolean varies) {
        var streams = new RandomStreams(seed).stable();
        var world = varies
                ? World.draw(streams, load.timeLimit.map(limit -> limit.toNanos() / NANOS_PER_SECOND))
                : World.FIXED;
        if (checks.availability.isPresent()) { // a share of successful operations can be promised only for a given load
            world = world.withFixedLoad();
        }
        boolean isOdd = seed % 2 != 0;
        var selection = cluster.faults.without(Rescaler.NAME);
        boolean hasFreeRhythm = varies && checks.availability.isEmpty() && cluster.nemesisInterval.isEmpty();
        if (hasFreeRhythm && cluster.faults.mayBeGuided(isOdd)) {
            world = world.orPaced(streams);
        }
        var given = checks.conditions;
        var conditions = new RunPlan.Conditions(
                given.initLimit(),
                given.recoveryLimit(),
                given.healsOnlyMajority() && isOdd,
                world.encodesMessages(),
                false);
        var chosen = new ArrayList<>(selection.draw(streams, world, isOdd || !varies));
        chosen.addAll(selection.drawFurther(streams, world, List.of(Faults.BACKGROUND_WORK)));
        return drawn(streams, world, faults(world, chosen, selection.allowed()), conditions);
    }

    /**
     * Returns a run with processes, which has Maelstrom's defaults and all selected faults.
     *
     * @param available the faults that can be injected into these processes
     */
    public Drawn standalone(long seed, List<String> available) {
        var names = cluster.faults.without(Rescaler.NAME).expand(available);
        return drawn(
                new RandomStreams(seed),
                World.FIXED,
                faults(World.FIXED, names, names),
                checks.conditions.standalone());
    }

    private RunPlan.FaultPlan faults(World world, List<String> chosen, List<String> allowed) {
        return new RunPlan.FaultPlan(
                chosen.stream().map(Operators::named).toList(),
                cluster.faults.names().contains(Rescaler.NAME),
                nanos(cluster.nemesisInterval, world.nemesisIntervalSeconds()),
                cluster.faults.named().stream()
                        .filter(name -> (chosen.contains(name) && !world.isGuided()) || name.equals(Rescaler.NAME))
                        .toList(),
                allowed,
                guidance(world));
    }

    private RunPlan.Guidance guidance(World world) {
        if (!world.isGuided()) {
            return RunPlan.Guidance.NONE;
        }
        return load.rate.isPresent() ? RunPlan.Guidance.FAULTS : RunPlan.Guidance.FAULTS_AND_REQUESTS;
    }

    private Drawn drawn(RandomStreams streams, World world, RunPlan.FaultPlan faults, RunPlan.Conditions conditions) {
        var nodes = cluster.nodes.orElseGet(() -> IntStream.rangeClosed(1, world.nodeCount())
                .mapToObj(i -> "n" + i)
                .toList());
        var requests = requests(nodes.size(), world, conditions);
        var latency = cluster.latency.apply(world.latency());
        var clients = new Workloads.Clients(
                requests.workers(), requests.ratePerSecond(), latency.meanNanos(), cluster.faults.leavesNodesUp());
        return new Drawn(
                new RunPlan(nodes, requests, latency, faults, streams, conditions, cluster.application),
                new Workloads.Settings(nodes, cluster.topology, clients, load.keys.apply(world.keys()), checks.models));
    }

    private RunPlan.Load requests(int nodeCount, World world, RunPlan.Conditions conditions) {
        // The time limit of a world is made for its rate.
        double usualSeconds = (load.rate.isEmpty() ? world : World.FIXED).timeLimitSeconds();
        // Nodes that stay up should answer every request, and a given latency may need the whole timeout.
        boolean isPatient = cluster.faults.leavesNodesUp() || cluster.hasOwnLatency;
        return new RunPlan.Load(
                load.workers.map(workers -> workers.applyAsInt(nodeCount)).orElse(nodeCount * world.workersPerNode()),
                load.rate.orElse(world.rate()),
                nanos(load.timeLimit, usualSeconds),
                finalWaitNanos(world, conditions),
                (isPatient ? World.FIXED : world).patience().toNanos());
    }

    /** Final reads that must be strictly serializable need no time to converge, and are repeated until they are served. */
    private long finalWaitNanos(World world, RunPlan.Conditions conditions) {
        boolean isStrict = workload.startsWith("txn-") && checks.models.contains(ConsistencyModel.STRICT_SERIALIZABLE);
        boolean isCut =
                isStrict && world.isGuided() && conditions.recoveryLimit().isPositive();
        return Math.min(checks.finalWait.toNanos(), isCut ? STRICT_FINAL_WAIT_NANOS : Long.MAX_VALUE);
    }

    private static long nanos(Optional<Duration> given, double usualSeconds) {
        return given.map(Duration::toNanos).orElse(Math.round(usualSeconds * NANOS_PER_SECOND));
    }
}
