package dev.gyre.bench.stateful;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.PreparedJvm;
import dev.gyre.bench.Scratch;
import dev.gyre.bench.nexmark.queries.Query;
import dev.gyre.bench.stateful.engine.Engine;
import dev.gyre.bench.stateful.engine.Engine.Storage;
import dev.gyre.bench.stateful.engine.LargeState;
import dev.gyre.bench.stateful.engine.Meter;
import dev.gyre.bench.stateful.engine.PlainLoop;
import dev.gyre.bench.stateful.tables.Shop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code bench/run stateful} benchmark. The contenders run each job in turn, each time in a new JVM. */
@Command(
        name = "bench/run stateful",
        description =
                "Compares Gyre with Flink on the queries of Nexmark with state on the heap, on a job on tables with"
                        + " state on the heap and in RocksDB, and on a job whose state is much larger than the heap.")
public final class StatefulBench extends AbstractBenchCommand {
    private static final Duration PATIENCE = Duration.ofHours(2);

    private static final int ACCOUNTS = 100_000;

    /** The job on tables gets this many times as many events on the heap as in RocksDB. */
    private static final int HEAP_FACTOR = 3;

    enum Part {
        NEXMARK,
        TABLES,
        DISK
    }

    enum TableRow {
        HEAP,
        COMBINED,
        LOOP,
        ROCKSDB
    }

    @Option(
            names = "--tables",
            split = ",",
            description = "Rows of the job on tables: heap, combined, loop, rocksdb (default: all).")
    private Set<TableRow> tableRows = EnumSet.allOf(TableRow.class);

    @Option(names = "--only", split = ",", description = "Parts to run: nexmark, tables, disk (default: all).")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--contenders",
            split = ",",
            description = "gyre, gyre-default, gyre-on-flink, flink (default: gyre and flink).")
    private Set<Contender> contenders = EnumSet.of(Contender.GYRE, Contender.FLINK);

    @Option(names = "--queries", split = ",", description = "Queries of Nexmark, from q0 to q22 (default: all).")
    private List<Query> queries = List.of(Query.values());

    @Option(
            names = "--events",
            description =
                    "Events of the slowest queries; the others get up to 16 times as many (default: ${DEFAULT-VALUE}).")
    private long events = 5_000_000;

    @Option(
            names = "--nexmark-heap",
            description = "Heap for Nexmark, and for tables on the heap (default: ${DEFAULT-VALUE}).")
    private String nexmarkHeap = "4g";

    @Option(
            names = "--table-events",
            description = "Events of the job on tables in RocksDB; on the heap it gets " + HEAP_FACTOR
                    + " times as many (default: ${DEFAULT-VALUE}).")
    private long tableEvents = 1_000_000;

    @Option(names = "--keys", description = "Keys on disk, with 1,000 bytes each (default: ${DEFAULT-VALUE}).")
    private int keys = 5_000_000;

    @Option(names = "--updates", description = "Updates of random keys after the load (default: ${DEFAULT-VALUE}).")
    private long updates = 2_000_000;

    @Option(names = "--disk-heap", description = "Heap for the jobs with state on disk (default: ${DEFAULT-VALUE}).")
    private String diskHeap = "512m";

    @Option(names = "--native-mib", description = "Memory of RocksDB outside the heap (default: ${DEFAULT-VALUE}).")
    private long nativeMib = 256;

    @Option(
            names = "--cache-mib",
            description = "Heap that the state of gyre-default may take before it moves to disk (default: a third).")
    private long cacheMib;

    @Option(names = "--workers", description = "Parallelism (default: the number of processors).")
    private int workers = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--snapshot-seconds",
            description = "Pause between two snapshots (default: ${DEFAULT-VALUE}, as in a job).")
    private int snapshotSeconds = 1;

    @Option(names = "--jvm", paramLabel = "OPTION", description = "Options of each JVM, after those of job.options.")
    private List<String> options = List.of();

    /** Runs the benchmark. */
    public static void main(String[] args) {
        new StatefulBench().runAndExit(args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (LongStream.of(events, tableEvents, keys, updates, nativeMib, workers, snapshotSeconds)
                .anyMatch(value -> value < 1)) {
            throw usageError(
                    "--events, --table-events, --keys, --updates, --native-mib, --workers and --snapshot-seconds"
                            + " must be positive");
        }
        boolean isCorrect = true;
        try (var scratch = new Scratch()) {
            System.out.printf("%s, %s; %d workers%n", ChildJvm.machine(), scratch.fileSystem(), workers);
            System.out.println("\"finish\" is the part of the seconds after the last input, with the final snapshot");
            if (parts.contains(Part.NEXMARK)) {
                System.out.printf("%nNexmark on a heap of %s%n", nexmarkHeap);
                isCorrect &= compare(queries.stream().map(this::workload).toList(), nexmarkHeap, scratch);
            }
            if (parts.contains(Part.TABLES)) {
                isCorrect &= compareTables(scratch);
            }
            if (parts.contains(Part.DISK)) {
                System.out.printf(
                        "%n%.2f GB of state in RocksDB with %d MiB, and a heap of %s%n",
                        (double) keys * LargeState.VALUE_BYTES / 1e9, nativeMib, diskHeap);
                isCorrect &= compare(List.of(new Workload.OnDisk(new LargeState(keys, updates))), diskHeap, scratch);
            }
        }
        return isCorrect ? 0 : 1;
    }

    private Workload workload(Query query) {
        // Each query runs for several seconds. The state of q18 to q20 grows with each bid, and has to fit into the
        // heap.
        int factor = switch (query) {
            case Q10, Q16, Q18, Q19, Q20 -> 1;
            case Q4, Q6, Q9, Q11, Q15, Q17, Q21, Q22 -> 4;
            case Q3, Q5, Q7, Q8, Q12 -> 8;
            case Q0, Q1, Q2, Q13, Q14 -> 16;
        };
        return new Workload.Nexmark(query, factor * events);
    }

    private List<String> jvmOptions(String heap) {
        var all = new ArrayList<>(
                List.of("@" + PreparedJvm.JOB_OPTIONS, "-Xms" + heap, "-Xmx" + heap, "-XX:+AlwaysPreTouch"));
        all.add("-XX:+ExitOnOutOfMemoryError");
        all.addAll(options);
        return all;
    }

    private boolean compareTables(Scratch scratch) throws IOException, InterruptedException {
        var large = new Shop(ACCOUNTS, HEAP_FACTOR * tableEvents);
        var onHeap = tableRows.stream()
                .filter(row -> row == TableRow.HEAP || row == TableRow.COMBINED)
                .sorted()
                .<Workload>map(row -> new Workload.Tables(large, Storage.HEAP, row == TableRow.COMBINED))
                .toList();
        boolean isCorrect = true;
        if (!onHeap.isEmpty()) {
            System.out.printf("%nTables on a heap of %s%n", nexmarkHeap);
            isCorrect &= compare(onHeap, nexmarkHeap, scratch);
        }
        if (tableRows.contains(TableRow.LOOP)) {
            isCorrect &= measurePlainLoop(large);
        }
        if (tableRows.contains(TableRow.ROCKSDB)) {
            System.out.printf("%nTables in RocksDB with %d MiB, and a heap of %s%n", nativeMib, diskHeap);
            var onDisk = new Workload.Tables(new Shop(ACCOUNTS, tableEvents), Storage.ROCKSDB, false);
            isCorrect &= compare(List.of(onDisk), diskHeap, scratch);
        }
        return isCorrect;
    }

    /** Prints the cost of the plain loop, and returns whether it has run to its end. */
    private boolean measurePlainLoop(Shop input) throws IOException, InterruptedException {
        var command = ChildJvm.command("loop", jvmOptions(nexmarkHeap), new PlainLoop(input));
        var spans = ChildJvm.run(command, PATIENCE).results(Meter.Span.class);
        System.out.println(
                spans.isEmpty()
                        ? "!!! FAILED: the plain loop has not run to its end"
                        : "a plain loop, per record: " + spans.getFirst().costPerRecord(input.events()));
        return !spans.isEmpty();
    }

    private boolean compare(List<Workload> workloads, String heap, Scratch scratch)
            throws IOException, InterruptedException {
        System.out.printf("%d s between snapshots%n", snapshotSeconds);
        var setup = new Engine.Setup(workers, Duration.ofSeconds(snapshotSeconds), nativeMib << 20, cacheMib << 20);
        var ordered = contenders.stream().sorted().toList();
        var comparison = new Comparison(ordered, workloads, System.out);
        comparison.printHeader();
        for (var workload : workloads) {
            for (var contender : ordered) {
                var run = new Run(
                        contender,
                        setup,
                        workload,
                        scratch.next().toAbsolutePath().toString());
                var command = ChildJvm.command(contender.classPathName(), jvmOptions(heap), run);
                var results = ChildJvm.run(command, PATIENCE).results(Run.Result.class);
                if (results.isEmpty()) {
                    return comparison.finish();
                }
                comparison.add(contender, results.getFirst());
            }
        }
        return comparison.finish();
    }
}
