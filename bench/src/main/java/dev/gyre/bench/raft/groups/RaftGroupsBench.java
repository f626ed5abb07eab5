package dev.gyre.bench.raft.groups;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.MeasuredIntervalSummary;
import dev.gyre.bench.raft.groups.GroupsRun.Start;
import dev.gyre.bench.raft.groups.GroupsRun.Task;
import dev.gyre.bench.raft.groups.GroupsRun.Writes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code bench/run raft-groups} benchmark. Measures the cost of many groups at start-up, when idle and under
 * writes.
 */
@Command(
        name = "bench/run raft-groups",
        description = "Compares many durable Raft groups with a single group. The two setups take turns. Each runs"
                + " three nodes in its own JVM, with 512 MB of heap per node.")
public final class RaftGroupsBench extends AbstractBenchCommand {
    @Option(names = "--groups", description = "Number of groups to compare with one (default: 1000).")
    private int groups = 1_000;

    @Option(
            names = "--outstanding",
            split = ",",
            description = "Total number of 256-byte writes in flight across all groups; one result row per value"
                    + " (default: 4000,16000,64000,128000).")
    private List<Integer> outstanding = List.of(4_000, 16_000, 64_000, 128_000);

    @Option(names = "--seconds", description = "Length of a measurement window in seconds (default: 4).")
    private int seconds = 4;

    @Option(names = "--rounds", description = "Measurement windows per result row (default: 5).")
    private int rounds = 5;

    @Option(names = "--warm-up", description = "Seconds of writes before the first window (default: 60).")
    private int warmUpSeconds = 60;

    @Option(
            names = "--idle",
            description = "Seconds for which idle groups are measured, after as many to settle (default: 15).")
    private int idleSeconds = 15;

    @Option(names = "--jvm", paramLabel = "OPTION", description = "Additional option for each JVM; may be repeated.")
    private List<String> options = List.of();

    /** Runs the benchmark. */
    public static void main(String[] args) {
        new RaftGroupsBench().runAndExit(args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.out.println(ChildJvm.machine());
        System.out.println("groups  all led after  elections  idle, all nodes");
        var one = new Contender(1);
        var many = new Contender(groups);
        var contenders = List.of(one, many);
        var jvms = ChildJvm.inTurn(
                List.of(one.command(), many.command()),
                many.task.length(),
                (result, i) -> contenders.get(i).take(result));
        var exits = jvms.stream().map(ChildJvm::status).toList();
        if (exits.stream().anyMatch(exit -> exit != 0)) {
            System.err.println("A JVM has failed; exit codes: " + exits);
            return 1;
        }
        System.out.printf("%nwrites under way  writes/s, one group  %,d groups  their elections  ratio%n", groups);
        for (int row : outstanding) {
            System.out.printf(
                    "%,16d %,20.0f %,13.0f %,16d  %s%n",
                    row,
                    one.median(row),
                    many.median(row),
                    many.series(row).windows().stream()
                            .mapToLong(Writes::elections)
                            .sum(),
                    many.series(row).ratioTo(one.series(row)));
        }
        System.out.println("each at its best: " + many.best().ratioTo(one.best()));
        return 0;
    }

    private final class Contender {
        private final Task task;
        private final List<Writes> windows = new ArrayList<>();

        Contender(int count) {
            task = new Task(
                    count,
                    outstanding,
                    Duration.ofSeconds(idleSeconds),
                    Duration.ofSeconds(warmUpSeconds),
                    Duration.ofSeconds(seconds),
                    rounds);
        }

        ProcessBuilder command() {
            var jvm = new ArrayList<>(List.of("-Xmx" + GroupsRun.NODES * 512 + "m"));
            jvm.addAll(options);
            return ChildJvm.command("gyre", jvm, task);
        }

        private void take(Object result) {
            switch (result) {
                case Start(double ledAfter, long elections, double idle) ->
                    System.out.printf(
                            "%,6d %12.1f s %,10d %7.1f %% of CPU%n", task.groups(), ledAfter, elections, 100 * idle);
                case Writes writes -> {
                    windows.add(writes);
                    System.err.printf(
                            "window %d of %d, %,d groups: %,.0f writes/s%s%n",
                            windows.size(),
                            rounds * outstanding.size(),
                            task.groups(),
                            writes.rate(),
                            writes.isNoisy() ? " (other processes were busy)" : "");
                }
                default -> System.err.println(result);
            }
        }

        MeasuredIntervalSummary<Writes> series(int row) {
            return MeasuredIntervalSummary.byRate(windows.stream()
                    .filter(writes -> writes.outstanding() == row)
                    .toList());
        }

        double median(int row) {
            return series(row).median().rate();
        }

        /** The row in which it is fastest. */
        MeasuredIntervalSummary<Writes> best() {
            return series(Collections.max(outstanding, Comparator.comparingDouble(this::median)));
        }
    }
}
