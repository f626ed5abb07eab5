package dev.gyre.bench.stream.driver;

import dev.gyre.bench.BaselineClassPath;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.MeasuredIntervalSummary;
import dev.gyre.bench.OwnAndForeignCpuMeter;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import dev.gyre.bench.stream.gyre.SnapshotStoreVariant;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A printer that writes results as plain text as they arrive. */
final class StreamResultPrinter {
    private final PrintStream out = System.out;
    private final List<Row> rows = new ArrayList<>();
    private Optional<Row> plain = Optional.empty();
    private boolean isPaced;

    private record Row(String name, StreamIntervalStats window, MeasuredIntervalSummary<StreamIntervalStats> series) {}

    void header(List<StreamContender> contenders, List<String> options) {
        out.println(ChildJvm.machine() + (options.isEmpty() ? "" : ", " + String.join(" ", options)));
        out.println(
                "Two partitions and two threads, a JVM a contender and workload, every result checked; others: processors that other"
                        + " processes kept busy (! above " + OwnAndForeignCpuMeter.NOISY + ": discard).");
        contenders.forEach(contender -> out.printf("  %s: %s%n", contender.name(), contender.settings()));
    }

    /** @param heap of each JVM */
    void start(Workload workload, String heap) {
        rows.clear();
        isPaced = workload.isPaced();
        out.printf("%n%s %s, heap %s%n", workload.id(), workload.title(), heap);
        var columns = isPaced ? "%10s %10s".formatted("p50 ms", "p99 ms") : "";
        out.printf(
                "  %-22s %14s %14s %s %22s %7s  %14s%n",
                "", "records/s", "a busy CPU", columns, "snapshots (mean ms)", "others", "results in all");
    }

    void addGap(String name, String reason) {
        out.printf("  %-22s %s%n", name, reason);
    }

    void add(String name, StreamOutcome outcome) {
        var fault = outcome.fault();
        if (fault.isPresent()) {
            out.printf("  %-22s !!! FAILED: %s%n", name, fault.get());
            return;
        }
        var series = outcome.series();
        var window = series.median();
        rows.add(new Row(name, window, series));
        var latency = isPaced ? "%,10.2f %,10.2f".formatted(window.p50Millis(), window.p99Millis()) : "";
        var snapshots =
                window.snapshots() == 0 ? "" : "%d (%.1f)".formatted(window.snapshots(), window.snapshotMillis());
        out.printf(
                "  %-22s %,14.0f %,14.0f %s %22s %7.2f%-1s %,15d%s%n",
                name,
                window.rate(),
                window.ratePerProcessor(),
                latency,
                snapshots,
                window.others(),
                window.isNoisy() ? "!" : "",
                outcome.records(),
                series.spread("  of %d: %,.0f to %,.0f"));
    }

    /** Prints the ratios to an older commit, and the cost of each place in which three nodes can keep snapshots. */
    void end() {
        rows.stream()
                .filter(StreamResultPrinter::isOurs)
                .forEach(ours -> BaselineClassPath.withTwin(ours.name()).stream()
                        .skip(1)
                        .forEach(twin -> named(twin).ifPresent(old -> ratio(ours, old))));
        var three = named(SnapshotStoreVariant.NAME);
        rows.stream()
                .filter(row -> isThree(row) && !row.name().equals(SnapshotStoreVariant.NAME))
                .forEach(row -> {
                    three.ifPresent(other -> cost(row, other, ""));
                    plain.ifPresent(other -> cost(row, other, " without snapshots"));
                });
        plain = three;
    }

    private Optional<Row> named(String name) {
        return rows.stream().filter(row -> row.name().equals(name)).findFirst();
    }

    /** Prints what share of the other's records a second is missing: what it costs where snapshots are kept. */
    private void cost(Row row, Row other, String what) {
        boolean isNoisy = row.window().isNoisy() || other.window().isNoisy();
        out.printf(
                "  %s costs %.1f %% of the records a second of %s%s%s%n",
                row.name(),
                100 * (1 - row.window().rate() / other.window().rate()),
                other.name(),
                what,
                isNoisy ? "!" : "");
    }

    private static boolean isOurs(Row row) {
        return StreamContenders.engine(row.name()).equals(StreamContenders.OURS)
                && !BaselineClassPath.isTwin(row.name());
    }

    /** Ours on three nodes, which are compared among themselves. */
    private static boolean isThree(Row row) {
        return StreamContenders.engine(row.name()).equals(SnapshotStoreVariant.NAME);
    }

    private void ratio(Row ours, Row other) {
        boolean isNoisy = ours.window().isNoisy() || other.window().isNoisy();
        var mark = isNoisy ? "!" : "";
        if (isPaced) {
            out.printf(
                    "  %s / %s = %.2f (p50), %.2f (p99)%s%n",
                    ours.name(),
                    other.name(),
                    ours.window().p50Millis() / other.window().p50Millis(),
                    ours.window().p99Millis() / other.window().p99Millis(),
                    mark);
        } else {
            out.printf(
                    "  %s / %s = %s%n", ours.name(), other.name(), ours.series().ratioTo(other.series()));
        }
    }
}
