package dev.gyre.bench.raft.driver;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.BaselineClassPath;
import dev.gyre.bench.IntervalStats;
import dev.gyre.bench.OwnAndForeignCpuMeter;
import dev.gyre.bench.Scratch;
import dev.gyre.bench.raft.CountingStateMachine;
import dev.gyre.bench.raft.DurabilityMode;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.bench.raft.gyre.GyreRaft;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code bench/run raft} benchmark. Measures three-replica groups of Gyre. */
@Command(
        name = "bench/run raft",
        description = "Measures the Raft log: throughput and latency of three replicas, without a client.")
public final class RaftBench extends AbstractBenchCommand {
    /** How replicas reach each other. */
    enum Transport {
        LOCAL,
        TCP
    }

    @Option(names = "--only", split = ",", paramLabel = "NAME", description = "Contenders to run (default: all).")
    private List<String> only = List.of();

    @Option(
            names = "--transport",
            description = "local: all replicas in one JVM, which pass messages by reference (default);"
                    + " tcp: one JVM per replica.")
    private Transport transport = Transport.LOCAL;

    @Option(names = "--mode", split = ",", description = "Log storage: memory, durable (default: both).")
    private List<DurabilityMode> modes = List.of(DurabilityMode.values());

    @Option(names = "--payload", split = ",", description = "Bytes per operation (default: 16,256).")
    private List<Integer> payloads = List.of(16, 256);

    @Option(names = "--outstanding", split = ",", description = "Operations in flight (default: 1024,64,1).")
    private List<Integer> outstandings = List.of(1_024, 64, 1);

    @Option(names = "--warm-up", description = "Warm-up time in seconds (default: 5).")
    private int warmUpSeconds = 5;

    @Option(names = "--seconds", description = "Length of a measurement window in seconds (default: 10).")
    private double seconds = 10;

    @Option(
            names = "--windows",
            description = "Measurement windows per JVM. Reports the median of those that other processes did not"
                    + " disturb (default: 1).")
    private int windows = 1;

    @Option(
            names = "--runs",
            description = "JVMs per contender and load setting. Contenders take turns, and the median is taken over"
                    + " the windows of all runs (default: 1).")
    private int runs = 1;

    @Option(names = "--heap", description = "-Xmx of each contender's JVM (default: 4g).")
    private String heap = "4g";

    @Option(names = "--jvm", paramLabel = "OPTION", description = "Additional option for each JVM; may be repeated.")
    private List<String> jvmOptions = List.of();

    @Option(names = "--dir", description = "Directory for the Raft logs; must be on a disk (default: java.io.tmpdir).")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--count-forces",
            description = "Count fsync and fdatasync calls with strace, which lowers the measured throughput.")
    private boolean countsForces;

    @Option(names = "--break-replica", description = "Make the third replica miscount, to test the result check.")
    private boolean breaksReplica;

    @Option(names = "--log", description = "File for the standard error of the contenders (default: discarded).")
    private Path log = Path.of("/dev/null");

    /** Runs the benchmark. */
    public static void main(String[] args) {
        new RaftBench().runAndExit(args);
    }

    private List<RaftContender> contenders() {
        var offered = transport == Transport.TCP ? RaftContenders.all() : RaftContenders.byReference();
        var names = offered.stream().map(RaftContender::name).toList();
        if (!names.containsAll(only)) {
            throw usageError("--only must be among " + names + " with this --transport, but was " + only);
        }
        return offered.stream()
                .filter(contender -> only.isEmpty() || only.contains(contender.name()))
                .toList();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (runs < 1) {
            throw usageError("--runs is 1 or more, not " + runs);
        }
        if (transport == Transport.TCP
                && (countsForces || BaselineClassPath.given().isPresent())) {
            throw usageError("--count-forces and --beside need --transport local");
        }
        var contenders = contenders();
        var table = new RaftResultPrinter();
        try (var scratch = new Scratch(dir)) {
            if (modes.contains(DurabilityMode.DURABLE) && !scratch.isDisk()) {
                System.err.println(
                        dir + " is on " + scratch.fileSystem() + ", which is no disk; name a folder with --dir");
                return 2;
            }
            table.header(contenders, heap, scratch.fileSystem(), transport == Transport.TCP);
            boolean sound = true;
            for (var cells : cellsOfEachStart()) {
                sound &= rows(cells, contenders, scratch, table);
            }
            return sound ? 0 : 1;
        }
    }

    /** Three JVMs on two cores compile for a minute, so over TCP one start serves all numbers of outstanding operations. */
    private List<List<LoadParameters>> cellsOfEachStart() {
        List<List<LoadParameters>> starts = new ArrayList<>();
        for (var mode : modes) {
            for (int payload : payloads) {
                var cells = outstandings.stream()
                        .map(outstanding -> new LoadParameters(mode, payload, outstanding))
                        .toList();
                if (transport == Transport.TCP) {
                    starts.add(cells);
                } else {
                    cells.forEach(cell -> starts.add(List.of(cell)));
                }
            }
        }
        return starts;
    }

    /** Prints the first row as its contenders finish, and then the others. */
    private boolean rows(
            List<LoadParameters> cells, List<RaftContender> contenders, Scratch scratch, RaftResultPrinter table)
            throws IOException, InterruptedException {
        table.startRow(cells.getFirst());
        var found = new LinkedHashMap<String, List<RaftOutcome>>();
        for (int round = 1; round <= runs; round++) {
            for (var twins : measuredTogether(contenders)) {
                var jobs = twins.stream().map(name -> job(name, cells, scratch)).toList();
                var outcomes = transport == Transport.TCP
                        ? launcher().runApart(jobs)
                        : launcher().runInTurn(jobs, round);
                for (int i = 0; i < twins.size(); i++) {
                    var all = found.computeIfAbsent(twins.get(i), absent -> new ArrayList<>());
                    all.add(outcomes.get(i));
                    if (round == runs) {
                        table.add(twins.get(i), all, 0);
                    }
                }
            }
        }
        endRow(cells.getFirst(), scratch, table);
        for (int load = 1; load < cells.size(); load++) {
            table.startRow(cells.get(load));
            for (var contender : found.entrySet()) {
                table.add(contender.getKey(), contender.getValue(), load);
            }
            endRow(cells.get(load), scratch, table);
        }
        return found.values().stream()
                .flatMap(List::stream)
                .allMatch(run -> run.fault().isEmpty());
    }

    /** Returns the names of contenders. Variants of ours take turns with it, window by window. */
    private static List<List<String>> measuredTogether(List<RaftContender> contenders) {
        boolean hasBoth = contenders.containsAll(List.of(GyreRaft.CONTENDER, GyreRaft.WITH_TLS));
        List<List<String>> names = new ArrayList<>();
        for (var contender : contenders) {
            if (contender.equals(GyreRaft.CONTENDER)) {
                names.add(
                        hasBoth
                                ? List.of(contender.name(), GyreRaft.WITH_TLS.name())
                                : BaselineClassPath.withTwin(contender.name()));
            } else if (!hasBoth || !contender.equals(GyreRaft.WITH_TLS)) {
                names.add(List.of(contender.name()));
            }
        }
        return names;
    }

    private void endRow(LoadParameters cell, Scratch scratch, RaftResultPrinter table)
            throws IOException, InterruptedException {
        if (cell.mode() == DurabilityMode.DURABLE) {
            for (boolean preallocated : new boolean[] {false, true}) {
                var raw = RawDisk.measure(
                        cell, scratch.dir(), preallocated, Duration.ofSeconds(1), IntervalStats.length(seconds));
                table.addRaw(preallocated ? "raw, preallocated" : "raw append + force", raw);
            }
        }
        table.endRow();
    }

    private RaftLauncher launcher() {
        var options = new ArrayList<>(jvmOptions);
        options.add("-Xmx" + heap);
        options.add("-D" + OwnAndForeignCpuMeter.WITH_SIBLINGS + "=" + (transport == Transport.TCP));
        if (breaksReplica) {
            options.add("-D" + CountingStateMachine.BROKEN_REPLICA + "=2");
        }
        return new RaftLauncher(options, countsForces, log);
    }

    private RaftRunSpec job(String contender, List<LoadParameters> cells, Scratch scratch) {
        return new RaftRunSpec(
                contender,
                cells,
                Duration.ofSeconds(warmUpSeconds),
                IntervalStats.length(seconds),
                windows,
                scratch.next().toString());
    }
}
