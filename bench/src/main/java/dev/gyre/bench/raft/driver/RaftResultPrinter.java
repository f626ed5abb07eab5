package dev.gyre.bench.raft.driver;

import dev.gyre.bench.BaselineClassPath;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.MeasuredIntervalSummary;
import dev.gyre.bench.OwnAndForeignCpuMeter;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.bench.raft.gyre.GyreRaft;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** A printer that writes results as plain text as they arrive. */
final class RaftResultPrinter {
    private final PrintStream out = System.out;
    private final List<Result> results = new ArrayList<>();

    private record Result(String name, MeasuredIntervalSummary<RaftIntervalStats> series) {}

    void header(List<RaftContender> contenders, String heap, String fileSystem, boolean isApart) {
        out.println(ChildJvm.machine() + ", heap " + heap + ", disk " + fileSystem);
        out.println((isApart
                        ? "Three replicas in three JVMs, the client in that of the leader, new for each contender"
                        : "Three replicas in one JVM, new for each contender and row")
                + "; one client thread; others: processors that other"
                + " processes kept busy (! above " + OwnAndForeignCpuMeter.NOISY + ": discard).");
        contenders.forEach(contender -> out.printf("  %s: %s%n", contender.name(), contender.settings()));
    }

    void startRow(LoadParameters cell) {
        results.clear();
        out.printf("%n%s%n", cell);
        out.printf(
                "  %-20s %12s %10s %10s %10s %8s %7s%n", "", "ops/s", "p50 us", "p99 us", "behind", "failed", "others");
    }

    /** Prints one of the loads of a contender, from all its runs. A fault of one run is a fault of all. */
    void add(String name, List<RaftOutcome> runs, int load) {
        var fault = runs.stream()
                .map(RaftOutcome::fault)
                .filter(text -> !text.isEmpty())
                .findFirst();
        if (fault.isPresent()) {
            out.printf("  %-20s !!! FAILED: %s%n", name, fault.get());
            return;
        }
        var series = MeasuredIntervalSummary.byRate(
                runs.stream().flatMap(run -> run.windows(load).stream()).toList());
        results.add(new Result(name, series));
        long behind =
                runs.stream().mapToLong(run -> run.agreement().behind()).max().orElseThrow();
        print(
                name,
                series.median(),
                Long.toString(behind),
                series.spread("  median of %d, %,.0f to %,.0f") + forces(runs));
    }

    private static String forces(List<RaftOutcome> runs) {
        var counts = runs.stream()
                .map(RaftOutcome::forces)
                .filter(text -> !text.isEmpty())
                .toList();
        long submitted =
                runs.stream().mapToLong(run -> run.agreement().submitted()).sum();
        return counts.isEmpty() ? "" : "  " + String.join(", ", counts) + " for " + submitted + " ops";
    }

    void addRaw(String name, RaftIntervalStats window) {
        print(name, window, "", "");
    }

    private void print(String name, RaftIntervalStats window, String behind, String more) {
        out.printf(
                "  %-20s %,12.0f %,10.0f %,10.0f %10s %8s %7.2f%s%s%n",
                name,
                window.rate(),
                window.p50Micros(),
                window.p99Micros(),
                behind,
                window.failed(),
                window.others(),
                window.isNoisy() ? "!" : "",
                more);
    }

    /** Prints the ratios to an older commit and between the variants. */
    void endRow() {
        if (results.isEmpty() || !results.getFirst().name().equals(RaftContenders.OURS)) {
            return;
        }
        var ours = results.getFirst();
        for (var variant : results) {
            if (BaselineClassPath.isTwin(variant.name())) {
                printPaired(ours, variant);
            } else if (variant.name().equals(GyreRaft.WITH_TLS.name())) {
                printPaired(variant, ours);
            }
        }
    }

    private void printPaired(Result one, Result other) {
        out.printf("  %s / %s = %s%n", one.name(), other.name(), one.series().ratioTo(other.series()));
    }
}
