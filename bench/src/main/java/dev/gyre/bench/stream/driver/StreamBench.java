package dev.gyre.bench.stream.driver;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.BaselineClassPath;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.IntervalStats;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code bench/run stream} benchmark. Measures the inner loops of keyed dataflows.
 */
@Command(
        name = "bench/run stream",
        description = "Measures dataflows on two threads: throughput, snapshot duration and latency.")
public final class StreamBench extends AbstractBenchCommand {
    private static final Duration GRACE = Duration.ofMinutes(3);

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "ID",
            description = "Workloads to run, such as W1 (default: all).")
    private List<String> only = List.of();

    @Option(
            names = "--contenders",
            split = ",",
            paramLabel = "NAME",
            description = "Contenders to run (default: all). The name ours selects all variants"
                    + " of a local job, and three selects all variants on three nodes. ours-objects selects only"
                    + " the first variant of ours.")
    private List<String> names = List.of();

    @Option(names = "--warm-up", description = "Warm-up time in seconds (default: 5; 25 for W6).")
    private Optional<Integer> warmUpSeconds = Optional.empty();

    @Option(names = "--seconds", description = "Length of a measurement window in seconds (default: 10; 40 for W6).")
    private Optional<Double> seconds = Optional.empty();

    @Option(
            names = "--windows",
            description = "Measurement windows per JVM. Reports the median of those that other processes did not"
                    + " disturb (default: 1).")
    private int windows = 1;

    @Option(
            names = "--rounds",
            description = "JVMs per contender. Contenders take turns, and the median is taken over the windows of all"
                    + " rounds (default: 1).")
    private int rounds = 1;

    @Option(names = "--heap", description = "-Xms and -Xmx of each JVM (default: 1g; 256m for W6).")
    private Optional<String> heap = Optional.empty();

    @Option(names = "--jvm", paramLabel = "OPTION", description = "Additional option for each JVM; may be repeated.")
    private List<String> options = List.of();

    @Option(names = "--log", description = "File for the standard error of the contenders (default: discarded).")
    private Path log = Path.of("/dev/null");

    /** Runs the benchmark. */
    public static void main(String[] args) {
        new StreamBench().runAndExit(args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1) {
            throw usageError("--rounds " + rounds + ": there is at least one");
        }
        var contenders = contenders();
        var workloads = workloads();
        var table = new StreamResultPrinter();
        table.header(contenders, options);
        boolean isSound = true;
        for (var workload : workloads) {
            table.start(workload, heap.orElse(workload.heap()));
            isSound &= measure(contenders, workload, table);
            table.end();
        }
        return isSound ? 0 : 1;
    }

    private boolean measure(List<StreamContender> contenders, Workload workload, StreamResultPrinter table)
            throws IOException, InterruptedException {
        boolean isSound = true;
        var runs = new HashMap<String, List<ChildJvm>>();
        for (int round = 1; round <= rounds; round++) {
            boolean isLast = round == rounds;
            for (var contender : contenders) {
                var gap = contender.gap().apply(workload);
                if (gap.isPresent() && isLast) {
                    table.addGap(contender.name(), gap.get());
                }
                if (gap.isPresent()) {
                    continue;
                }
                boolean isOurs = StreamContenders.engine(contender.name()).equals(StreamContenders.OURS);
                var twins = isOurs ? BaselineClassPath.withTwin(contender.name()) : List.of(contender.name());
                var jvms = run(twins, workload, round).iterator();
                for (var name : twins) {
                    var those = runs.computeIfAbsent(name, absent -> new ArrayList<>());
                    those.add(jvms.next());
                    if (isLast) {
                        var outcome = new StreamOutcome(those);
                        table.add(name, outcome);
                        isSound &= outcome.fault().isEmpty();
                    }
                }
            }
        }
        return isSound;
    }

    private List<ChildJvm> run(List<String> twins, Workload workload, int round)
            throws IOException, InterruptedException {
        var warmUp = warmUpSeconds.map(Duration::ofSeconds).orElse(workload.warmUp());
        var window = seconds.map(IntervalStats::length).orElse(workload.window());
        var task = new StreamChildJvmTask(twins.getFirst(), workload, warmUp, window, windows);
        var memory = heap.orElse(workload.heap());
        var all = new ArrayList<>(List.of("-Xms" + memory, "-Xmx" + memory));
        all.addAll(options);
        var toLog = ProcessBuilder.Redirect.appendTo(log.toFile());
        var commands = twins.stream()
                .map(name -> ChildJvm.command(name, all, task).redirectError(toLog))
                .toList();
        return ChildJvm.inTurn(commands, round, task.length().plus(GRACE));
    }

    private List<StreamContender> contenders() {
        if (names.isEmpty()) {
            return StreamContenders.all();
        }
        return names.stream().flatMap(name -> named(name).stream()).toList();
    }

    private List<StreamContender> named(String name) {
        var found = StreamContenders.named(name);
        if (found.isEmpty()) {
            var all = StreamContenders.all().stream().map(StreamContender::name).toList();
            throw usageError("No contender is called " + name + "; there are " + all);
        }
        return found;
    }

    private List<Workload> workloads() {
        if (only.isEmpty()) {
            return List.of(Workload.values());
        }
        return only.stream().map(this::workload).toList();
    }

    private Workload workload(String id) {
        return Workload.of(id).orElseThrow(() -> {
            var all = Arrays.stream(Workload.values()).map(Workload::id).toList();
            return usageError("No workload is called " + id + "; there are " + all);
        });
    }
}
