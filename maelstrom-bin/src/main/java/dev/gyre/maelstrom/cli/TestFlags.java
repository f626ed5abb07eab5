package dev.gyre.maelstrom.cli;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.search.World;
import dev.gyre.core.simulation.Latency;
import dev.gyre.workloads.result.Availability;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.Workloads;
import dev.gyre.workloads.sweep.TestSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The Maelstrom flags shared by {@code test} and {@code simulate}, and their conversion to settings. */
final class TestFlags {
    /** The end of the help text of a flag whose default is a part of the world. */
    static final String DRAWN = "; simulate draws it for each seed.";

    private static final double NANOS_PER_MILLI = 1e6;
    private static final double LATENCY_MAX_MILLIS = 1e6;

    @Option(
            names = "--bin",
            paramLabel = "NODE",
            description = "The node to run. For test, the path of an executable or of a jar with a Main-Class,"
                    + " which runs in the system's temporary folder. For simulate, the name of an example node."
                    + " Not needed with --service or --application. Arguments after -- are passed to the node.")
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
            description = "How long clients send operations. Default: 60" + DRAWN)
    private @Nullable Double timeLimit;

    @Option(
            names = "--rate",
            paramLabel = "HZ",
            description = "The average number of operations per second, over all workers. Default: 5" + DRAWN)
    private @Nullable Double rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "The number of client workers, each of which runs one operation at a time: a number,"
                    + " or a multiple of the node count such as 2n. Worker i talks to node i modulo the"
                    + " node count. Default: 1n" + DRAWN)
    private @Nullable String concurrency;

    @Option(
            names = "--latency",
            paramLabel = "MILLIS",
            description = "The average latency of messages between nodes. Client messages have no latency. Default: 0"
                    + DRAWN)
    private @Nullable Double latency;

    @Option(
            names = "--latency-dist",
            paramLabel = "KIND",
            description = "The latency distribution: constant, uniform (0 to twice the mean) or exponential."
                    + " Default: constant" + DRAWN)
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
                throw new UsageError((bin != null ? "--bin" : service.flag())
                        + " starts new nodes and --connect uses running ones; specify only one of them");
            }
            var all = places.entrySet().stream().map(String::valueOf).toList();
            return standalone(
                    spec(Optional.of(List.copyOf(places.keySet())), Optional.empty()), all, runSeed, placement);
        }
        faults.checkDataFolder(binaryArguments);
        var command = NodeCommand.of(Optional.ofNullable(bin), service, binaryArguments);
        return standalone(spec(service), command, runSeed, placement);
    }

    private TestSettings standalone(TestSpec spec, List<String> command, long runSeed, NodeConnectionMode placement) {
        if (limits.conditions().healsOnlyMajority() && placement instanceof NodeConnectionMode.External) {
            throw new UsageError("--heal majority cannot be used with --connect: external nodes cannot be made faulty");
        }
        var available = faults.availableFor(placement);
        return settingsOf(command, spec.standalone(runSeed, available));
    }

    /**
     * Returns the settings of a simulated run.
     *
     * @param program the name of the program that the nodes run
     * @param varies whether the seed draws its world
     * @throws UsageError if the flags are invalid
     */
    TestSettings simulated(String program, UserNodeClassFlags service, long runSeed, boolean varies) {
        faults.checkForSimulation();
        return settingsOf(List.of(program), spec(service).simulated(runSeed, varies));
    }

    /** Returns the settings needed to check a stored history. The node executable need not exist. */
    TestSettings settingsForAnalysis(UserNodeClassFlags service) {
        return settingsOf(List.of(), spec(service).standalone(0, List.of()));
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

    private TestSettings settingsOf(List<String> command, TestSpec.Drawn drawn) {
        return new TestSettings(
                command, workload, drawn.options(), drawn.plan(), requiredAvailability(), nodes.leaveRunning(), logs);
    }

    private TestSpec spec(UserNodeClassFlags service) {
        var names = nodes.names();
        if (service.isApplication() && names.isPresent()) {
            throw new UsageError(
                    "the application names the nodes, so --node-count and --nodes do not apply; use ServiceRole.nodes");
        }
        return spec(names.or(() -> service.role().map(ServiceRole::nodeIds)), service.application());
    }

    private TestSpec spec(Optional<List<String>> names, Optional<Application> application) {
        if (!Workloads.names().contains(workload)) {
            throw FlagParsers.unknown("workload", workload, Workloads.names());
        }
        FlagParsers.atLeastOne("--test-count", testCount);
        var conditions = limits.conditions();
        var cluster = cluster(names, application);
        var size = cluster.largestRole();
        if (conditions.healsOnlyMajority() && size.isPresent() && size.get() < 3) {
            throw new UsageError(
                    "--heal majority needs at least 3 nodes, so that a majority can spare one, but there are "
                            + size.get());
        }
        var wait = Duration.ofNanos(FlagParsers.nanos("--final-wait", finalWait));
        return new TestSpec(
                workload,
                cluster,
                load(),
                new TestSpec.Checks(keys.models(), requiredAvailability(), wait, conditions));
    }

    private TestSpec.Cluster cluster(Optional<List<String>> names, Optional<Application> application) {
        var shape = FlagParsers.constant("topology", topology, Topology.values());
        try {
            return new TestSpec.Cluster(
                    names,
                    application,
                    shape,
                    this::latencyModel,
                    latency != null,
                    faults.selection(),
                    faults.interval());
        } catch (IllegalArgumentException e) {
            throw new UsageError("--nemesis: " + e.getMessage());
        }
    }

    private TestSpec.Load load() {
        if (rate != null && !(rate >= 0 && rate <= 1e6)) {
            throw new UsageError("--rate must be from 0 to 1000000 operations per second, but was " + rate);
        }
        return new TestSpec.Load(
                Optional.ofNullable(concurrency).map(text -> count -> FlagParsers.workers(text, count)),
                Optional.ofNullable(rate),
                Optional.ofNullable(timeLimit)
                        .map(seconds -> Duration.ofNanos(FlagParsers.nanos("--time-limit", seconds))),
                keys::settings);
    }

    private Latency latencyModel(Latency drawn) {
        if (latency != null && !(latency >= 0 && latency <= LATENCY_MAX_MILLIS)) {
            throw new UsageError("--latency must be from 0 to 1000000 milliseconds, but was " + latency);
        }
        var usual = latency == null ? drawn : World.FIXED.latency();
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
