package dev.gyre.maelstrom.cli;

import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.result.Availability;
import dev.gyre.maelstrom.workload.Topology;
import dev.gyre.maelstrom.workload.Workloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The Maelstrom flags shared by {@code test} and {@code simulate}, and their conversion to settings. */
final class TestFlags {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double LATENCY_MAX_MILLIS = 1e6;

    @Option(
            names = "--bin",
            paramLabel = "NODE",
            description = "The node to run. For test, the path of an executable or of a jar with a Main-Class,"
                    + " which runs in the system's temporary folder. For simulate, the name of an example node."
                    + " Not needed with --service. Arguments after -- are passed to the node.")
    private @Nullable Path bin;

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "NAME",
            defaultValue = "lin-kv",
            completionCandidates = WorkloadNames.class,
            description = "The workload to run: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private String workload = "";

    @Mixin
    private final NodeNameFlags nodes = new NodeNameFlags();

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            description = "How long clients send operations. Default: 60" + World.DRAWN)
    private @Nullable Double timeLimit;

    @Option(
            names = "--rate",
            paramLabel = "HZ",
            description = "The average number of operations per second, over all workers. Default: 5" + World.DRAWN)
    private @Nullable Double rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "The number of client workers, each of which runs one operation at a time: a number,"
                    + " or a multiple of the node count such as 2n. Worker i talks to node i modulo the"
                    + " node count. Default: 1n" + World.DRAWN)
    private @Nullable String concurrency;

    @Option(
            names = "--latency",
            paramLabel = "MILLIS",
            description = "The average latency of messages between nodes. Client messages have no latency. Default: 0"
                    + World.DRAWN)
    private @Nullable Double latency;

    @Option(
            names = "--latency-dist",
            paramLabel = "KIND",
            description = "The latency distribution: constant, uniform (0 to twice the mean) or exponential."
                    + " Default: constant" + World.DRAWN)
    private @Nullable String latencyDistribution;

    @Mixin
    private final FaultFlags faults = new FaultFlags();

    @Option(
            names = "--topology",
            paramLabel = "NAME",
            defaultValue = "grid",
            description = "The topology that the broadcast workload suggests to nodes: grid, line, tree (or tree2),"
                    + " tree3, tree4 or total. Default: ${DEFAULT-VALUE}.")
    private String topology = "";

    @Option(
            names = "--availability",
            paramLabel = "FRACTION",
            description =
                    "The fraction of operations that must succeed: 0 to 1, or total for all. Default: not checked.")
    private @Nullable String availability;

    @Mixin
    private final KeyWorkloadFlags keys = new KeyWorkloadFlags();

    @Mixin
    private final LimitFlags limits = new LimitFlags();

    @Mixin
    private final LogFlags logs = new LogFlags();

    @Option(
            names = "--test-count",
            paramLabel = "N",
            defaultValue = "1",
            description = "The number of runs of maelstrom test. Stops at the first run that is not valid."
                    + " Default: ${DEFAULT-VALUE}.")
    private int testCount;

    @Option(
            names = "--seed",
            paramLabel = "NUMBER",
            description = "The seed for the operations and faults, including their timing. Process scheduling is"
                    + " not seeded, so two runs of test with the same seed can differ. Each further run uses"
                    + " the next number. Default: random (and printed) for test, 1 for simulate.")
    private @Nullable Long seed;

    @Option(
            names = "--final-wait",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "How long the cluster may recover before the final reads, in workloads that have"
                    + " them. The wait begins once all killed nodes have restarted. Default:"
                    + " ${DEFAULT-VALUE}.")
    private double finalWait;

    /** How the runs of a simulation differ from each other. */
    enum Variation {
        /** Each seed draws its {@link World}. */
        PER_SEED,
        /** All seeds have Maelstrom's defaults. */
        NONE,
        /** As in release 0.2, whose stored runs must replay unchanged: without the later faults and checks too. */
        RELEASE_0_2
    }

    /** Supplies the workload names to the help text. */
    static final class WorkloadNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Workloads.names().iterator();
        }
    }

    Optional<Long> seed() {
        return Optional.ofNullable(seed);
    }

    /** Returns whether the nodes' logs are printed. */
    boolean logsNodes() {
        return logs.logStderr;
    }

    int testCount() {
        return testCount;
    }

    /**
     * Returns the settings of a run with real processes.
     *
     * @param binaryArguments the arguments for each node
     * @throws UsageError if the flags are invalid
     */
    TestSettings settings(
            UserNodeClassFlags service, List<String> binaryArguments, long runSeed, NodeConnectionMode placement) {
        if (placement instanceof NodeConnectionMode.OnSockets && nodes.leaveRunning()) {
            throw new UsageError("--leave-db-running cannot be used with --transport tcp, because the nodes reach each"
                    + " other through the workbench; remove it, or use --transport stdio");
        }
        if (placement instanceof NodeConnectionMode.External(var places)) {
            service.checkAgainst(bin != null);
            if (bin != null || service.isGiven()) {
                throw new UsageError((bin != null ? "--bin" : "--service")
                        + " starts new nodes and --connect uses running ones; specify only one of them");
            }
            var all = places.entrySet().stream().map(String::valueOf).toList();
            return settingsOf(List.copyOf(places.keySet()), all, runSeed, placement);
        }
        faults.checkDataFolder(binaryArguments);
        var names = nodes.names(World.FIXED.nodeCount());
        var command = NodeCommand.of(Optional.ofNullable(bin), service, binaryArguments);
        return settingsOf(names, command, runSeed, placement);
    }

    private TestSettings settingsOf(
            List<String> names, List<String> command, long runSeed, NodeConnectionMode placement) {
        var conditions = limits.conditions(World.FIXED, true).standalone();
        if (conditions.healsOnlyMajority() && placement instanceof NodeConnectionMode.External) {
            throw new UsageError("--heal majority cannot be used with --connect: external nodes cannot be made faulty");
        }
        return settingsOf(
                command, World.FIXED, plan(names, World.FIXED, faults.forNodes(placement), runSeed, conditions));
    }

    /**
     * Returns the settings of a simulated run.
     *
     * @param program the name of the program that the nodes run
     * @throws UsageError if the flags are invalid
     */
    TestSettings simulated(String program, long runSeed, Variation variation) {
        var world = variation == Variation.PER_SEED ? World.draw(runSeed, Optional.ofNullable(timeLimit)) : World.FIXED;
        if (availability != null) { // a share of successful operations can be promised only for a given load
            world = world.withFixedLoad();
        }
        var conditions = limits.conditions(world, runSeed % 2 != 0);
        var breaks = faults.forSimulation(runSeed, world, variation);
        if (variation == Variation.RELEASE_0_2) {
            conditions = new RunPlan.Conditions(conditions.initLimit(), Duration.ZERO, false, false, false, false);
        }
        return settingsOf(
                List.of(program), world, plan(nodes.names(world.nodeCount()), world, breaks, runSeed, conditions));
    }

    /** Returns the settings needed to check a stored history. The node executable need not exist. */
    TestSettings settingsForAnalysis() {
        var names = nodes.names(World.FIXED.nodeCount());
        var calm = new RunPlan.FaultPlan(List.of(), 1);
        return settingsOf(List.of(), World.FIXED, plan(names, World.FIXED, calm, 0, RunPlan.Conditions.DEFAULT));
    }

    /** Returns whether {@code --bin} was given. */
    boolean namesBinary() {
        return bin != null;
    }

    /** Returns the value of {@code --bin}, or its last element if it is a path. */
    String program() {
        var name = bin == null ? null : bin.getFileName();
        if (name == null) {
            throw new UsageError("--bin is missing; specify an example node, as in --bin broadcast, or your own class"
                    + " with --service");
        }
        return name.toString();
    }

    private TestSettings settingsOf(List<String> command, World world, RunPlan plan) {
        var topologyNamed = FlagParsers.constant("topology", topology, Topology.values());
        var clients = new Workloads.Clients(
                plan.load().workers(),
                plan.load().ratePerSecond(),
                plan.latency().meanNanos(),
                faults.leaveNodesUp());
        var options = new Workloads.Settings(
                plan.nodes(), topologyNamed, clients, keys.settings(world.keys()), keys.models());
        if (Workloads.create(workload, options).isEmpty()) {
            throw FlagParsers.unknown("workload", workload, Workloads.names());
        }
        FlagParsers.atLeastOne("--test-count", testCount);
        return new TestSettings(command, workload, options, plan, requiredAvailability(), nodes.leaveRunning(), logs);
    }

    private RunPlan plan(
            List<String> names, World world, RunPlan.FaultPlan breaks, long runSeed, RunPlan.Conditions conditions) {
        if (conditions.healsOnlyMajority() && names.size() < 3) {
            throw new UsageError(
                    "--heal majority needs at least 3 nodes, so that a majority can spare one, but there are "
                            + names.size());
        }
        return new RunPlan(
                names, load(names.size(), world), latencyModel(world), breaks, new RandomStreams(runSeed), conditions);
    }

    private RunPlan.Load load(int count, World world) {
        double perSecond = Objects.requireNonNullElse(rate, world.rate());
        if (!(perSecond >= 0 && perSecond <= 1e6)) {
            throw new UsageError("--rate must be from 0 to 1000000 operations per second, but was " + perSecond);
        }
        // The time limit of a world is made for its rate.
        double usualSeconds = (rate == null ? world : World.FIXED).timeLimitSeconds();
        return new RunPlan.Load(
                concurrency == null ? count * world.workersPerNode() : FlagParsers.workers(concurrency, count),
                perSecond,
                FlagParsers.nanos("--time-limit", Objects.requireNonNullElse(timeLimit, usualSeconds)),
                FlagParsers.nanos("--final-wait", finalWait),
                // Without such faults every request should be answered, and a given latency may need the whole timeout.
                (faults.leaveNodesUp() || latency != null ? World.FIXED : world)
                        .patience()
                        .toNanos());
    }

    private Latency latencyModel(World world) {
        if (latency != null && !(latency >= 0 && latency <= LATENCY_MAX_MILLIS)) {
            throw new UsageError("--latency must be from 0 to 1000000 milliseconds, but was " + latency);
        }
        var usual = (latency == null ? world : World.FIXED).latency();
        return new Latency(
                latencyDistribution == null
                        ? usual.distribution()
                        : FlagParsers.constant("--latency-dist", latencyDistribution, Latency.Distribution.values()),
                latency == null ? usual.meanNanos() : Math.round(latency * NANOS_PER_MILLI));
    }

    private Optional<Availability> requiredAvailability() {
        if (availability == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Availability(fraction(availability)));
        } catch (IllegalArgumentException e) {
            throw new UsageError(
                    "--availability is invalid: it must be a fraction from 0 to 1, or total, but was " + availability);
        }
    }

    /** Parses a fraction. Maelstrom accepts Clojure numbers, which include ratios such as {@code 1/2}. */
    private static double fraction(String text) {
        int slash = text.indexOf('/');
        if (slash > 0) {
            return (double) Long.parseLong(text, 0, slash, 10) / Long.parseLong(text, slash + 1, text.length(), 10);
        }
        return text.equals("total") ? 1 : Double.parseDouble(text);
    }
}
