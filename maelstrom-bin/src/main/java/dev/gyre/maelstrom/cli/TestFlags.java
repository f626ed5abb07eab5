package dev.gyre.maelstrom.cli;

import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.result.Availability;
import dev.gyre.maelstrom.workload.Topology;
import dev.gyre.maelstrom.workload.Workloads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of {@code test}, which are those of Maelstrom, and their conversion to settings. */
final class TestFlags {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double LATENCY_MAX_MILLIS = 1e6;

    @Option(
            names = "--bin",
            paramLabel = "FILE",
            description =
                    "The executable that runs a node. What is no flag, and all that follows --, are its arguments. It runs"
                            + " in the system's temporary folder. Required.")
    private @Nullable Path bin;

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "NAME",
            defaultValue = "lin-kv",
            completionCandidates = WorkloadNames.class,
            description = "What clients do: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}, as in Maelstrom.")
    private String workload = "";

    @Mixin
    private final NodeNameFlags nodes = new NodeNameFlags();

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long clients are at work. Default: ${DEFAULT-VALUE}.")
    private double timeLimit;

    @Option(
            names = "--rate",
            paramLabel = "HZ",
            defaultValue = "5",
            description = "Operations a second, of all workers together, on average. Default: ${DEFAULT-VALUE}.")
    private double rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            defaultValue = "1n",
            description =
                    "How many workers there are, each with one operation at a time: a number, or a multiple of the"
                            + " number of nodes, such as 2n. Worker i talks to node i mod the number of nodes. Default:"
                            + " ${DEFAULT-VALUE}.")
    private String concurrency = "";

    @Option(
            names = "--latency",
            paramLabel = "MILLIS",
            defaultValue = "0",
            description = "How long messages between servers take, on average; those of clients take no time. Default:"
                    + " ${DEFAULT-VALUE}.")
    private double latency;

    @Option(
            names = "--latency-dist",
            paramLabel = "KIND",
            defaultValue = "constant",
            description = "How latencies are spread: constant, uniform (0 to twice the mean) or exponential. Default:"
                    + " ${DEFAULT-VALUE}.")
    private String latencyDistribution = "";

    @Mixin
    private final FaultFlags faults = new FaultFlags();

    @Option(
            names = "--topology",
            paramLabel = "NAME",
            defaultValue = "grid",
            description = "The neighbours that broadcast suggests: grid, line, tree (or tree2), tree3, tree4 or total."
                    + " Default: ${DEFAULT-VALUE}.")
    private String topology = "";

    @Option(
            names = "--availability",
            paramLabel = "FRACTION",
            description =
                    "The fraction of operations that must be served, 0 to 1, or total for all. Default: no demand.")
    private @Nullable String availability;

    @Mixin
    private final KeyWorkloadFlags keys = new KeyWorkloadFlags();

    @Mixin
    private final LogFlags logs = new LogFlags();

    @Option(
            names = "--test-count",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "How many times to run; the first run that is not valid is the last. Default: ${DEFAULT-VALUE}.")
    private int testCount;

    @Option(
            names = "--seed",
            paramLabel = "NUMBER",
            description = "Seed for the operations that clients send and for the faults, including their times. Process"
                    + " scheduling is not seeded, so two runs with the same seed can differ. Each further run of"
                    + " --test-count takes the next number. Default: random; it is printed.")
    private @Nullable Long seed;

    @Option(
            names = "--final-wait",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description =
                    "How long the cluster may recover before the last reads, in workloads that have them, once all nodes"
                            + " that were killed have started. Default: ${DEFAULT-VALUE}, as in Maelstrom.")
    private double finalWait;

    /** The workloads, for the help. */
    static final class WorkloadNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Workloads.names().iterator();
        }
    }

    Optional<Long> seed() {
        return Optional.ofNullable(seed);
    }

    /** Whether the nodes' logs are to be shown. */
    boolean logsNodes() {
        return logs.logStderr;
    }

    int testCount() {
        return testCount;
    }

    /**
     * What the flags ask for.
     *
     * @param binaryArguments what follows {@code --}
     * @throws UsageError when that cannot be
     */
    TestSettings settings(List<String> binaryArguments, long runSeed, NodeConnectionMode placement) {
        if (placement instanceof NodeConnectionMode.OnSockets && nodes.leaveRunning()) {
            throw new UsageError(
                    "--leave-db-running leaves nodes that reach each other through the workbench alone: leave"
                            + " it out, or use --transport stdio");
        }
        if (placement instanceof NodeConnectionMode.Elsewhere(var places)) {
            if (bin != null) {
                throw new UsageError("--bin starts nodes, and --connect names some that run: leave one out");
            }
            var all = places.entrySet().stream().map(String::valueOf).toList();
            return settingsOf(List.copyOf(places.keySet()), all, runSeed, faults.forNodes(placement));
        }
        return settingsOf(nodes.names(), command(binaryArguments), runSeed, faults.forNodes(placement));
    }

    /**
     * What the flags ask for in a simulation.
     *
     * @param nodes what nodes run, by its name
     * @throws UsageError when that cannot be
     */
    TestSettings simulated(String nodes, long runSeed) {
        return settingsOf(this.nodes.names(), List.of(nodes), runSeed, faults.forSimulation(runSeed));
    }

    /** The settings that decide the verdict. The run itself need not be possible here. */
    TestSettings judged() {
        return settingsOf(nodes.names(), List.of(), 0, new RunPlan.FaultPlan(List.of(), 1));
    }

    /** Whether there is a {@code --bin}. */
    boolean namesBinary() {
        return bin != null;
    }

    /** The name that {@code --bin} gives: the last part, when it is a path. */
    String program() {
        var name = bin == null ? null : bin.getFileName();
        if (name == null) {
            throw new UsageError(
                    "--bin is missing; name one of this project's nodes, as in --bin broadcast, or a class of"
                            + " yours with --service");
        }
        return name.toString();
    }

    private TestSettings settingsOf(List<String> names, List<String> command, long runSeed, RunPlan.FaultPlan breaks) {
        var topologyNamed = FlagParsers.constant("topology", topology, Topology.values());
        var load = load(names.size());
        var latencies = latencyModel();
        var clients = new Workloads.Clients(
                load.workers(), load.ratePerSecond(), latencies.meanNanos(), faults.leaveNodesUp());
        var options = new Workloads.Settings(names, topologyNamed, clients, keys.settings(), keys.models());
        if (Workloads.create(workload, options).isEmpty()) {
            throw FlagParsers.unknown("workload", workload, Workloads.names());
        }
        FlagParsers.atLeastOne("--test-count", testCount);
        var plan = new RunPlan(names, load, latencies, breaks, new RandomStreams(runSeed));
        return new TestSettings(command, workload, options, plan, requiredAvailability(), nodes.leaveRunning(), logs);
    }

    private List<String> command(List<String> binaryArguments) {
        if (bin == null) {
            throw new UsageError("--bin is missing; name the executable that runs a node, as in --bin ./my-node");
        }
        var command = new ArrayList<String>();
        command.add(FlagParsers.executable("--bin", bin).toString());
        command.addAll(binaryArguments);
        return command;
    }

    private RunPlan.Load load(int count) {
        long limit = FlagParsers.nanos("--time-limit", timeLimit);
        if (!(rate >= 0 && rate <= 1e6)) {
            throw new UsageError("--rate is a number of operations a second, from 0 to 1000000, not " + rate);
        }
        return new RunPlan.Load(
                FlagParsers.workers(concurrency, count), rate, limit, FlagParsers.nanos("--final-wait", finalWait));
    }

    private Latency latencyModel() {
        if (!(latency >= 0 && latency <= LATENCY_MAX_MILLIS)) {
            throw new UsageError("--latency is a number of milliseconds from 0, not " + latency);
        }
        var distribution = FlagParsers.constant("--latency-dist", latencyDistribution, Latency.Distribution.values());
        return new Latency(distribution, Math.round(latency * NANOS_PER_MILLI));
    }

    private Optional<Availability> requiredAvailability() {
        if (availability == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Availability(fraction(availability)));
        } catch (IllegalArgumentException e) {
            throw new UsageError("--availability is a fraction from 0 to 1, or total, not " + availability);
        }
    }

    /** Maelstrom reads a number of Clojure's, and {@code 1/2} is one. */
    private static double fraction(String text) {
        int slash = text.indexOf('/');
        if (slash > 0) {
            return (double) Long.parseLong(text, 0, slash, 10) / Long.parseLong(text, slash + 1, text.length(), 10);
        }
        return text.equals("total") ? 1 : Double.parseDouble(text);
    }
}
