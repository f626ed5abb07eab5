package dev.gyre.bench.stateful;

import dev.gyre.bench.stateful.Run.Result;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The report of the benchmark, which prints the rows of a workload as soon as all contenders have run it. */
final class Comparison {
    /** The share of the speed of a job written for Flink that a Gyre job should reach on Flink. */
    private static final double TARGET_ON_FLINK = 0.9;

    private final PrintStream out;
    private final List<Contender> contenders;
    private final List<Workload> workloads;
    private final Map<Contender, Result> results = new EnumMap<>(Contender.class);

    /** The ratios of the rows, by their target. */
    private final Map<Double, List<Double>> ratios = new TreeMap<>();

    private int finished;
    private boolean hasWrongResults;

    Comparison(List<Contender> contenders, List<Workload> workloads, PrintStream out) {
        this.out = out;
        this.contenders = contenders;
        this.workloads = workloads;
    }

    void printHeader() {
        out.printf("%-8s %11s", "", "records");
        contenders.forEach(
                contender -> out.printf(" %13s %7s %6s %6s", contender + ", 1/s", "seconds", "finish", "CPU s"));
        out.println(contenders.size() > 1 ? "   ratio" : "");
    }

    /** Adds a contender's result of the current workload. */
    void add(Contender contender, Result result) {
        results.put(contender, result);
        if (results.size() < contenders.size()) {
            return;
        }
        var workload = workloads.get(finished++);
        var expected = workload.expected();
        var digests = Stream.concat(expected.stream(), results.values().stream().map(Result::digest))
                .distinct()
                .toList();
        if (digests.size() > 1) {
            hasWrongResults = true;
            out.println("!!! WRONG: the results of " + workload.name() + " differ");
            expected.ifPresent(digest -> out.println("  expected: " + digest));
            results.forEach((name, each) -> out.println("  " + name + ": " + each.digest()));
        } else {
            var check = expected.isPresent() ? "correct" : contenders.size() > 1 ? "equal" : "unchecked";
            var remark = "%,d rows, %s%s".formatted(result.digest().rows(), check, isNoisy() ? "; machine busy" : "");
            for (int phase = 0; phase < result.phases().size(); phase++) {
                printRow(workload, phase, result.phases().size() == phase + 1, remark);
            }
        }
        results.clear();
    }

    private boolean isNoisy() {
        return results.values().stream().anyMatch(Result::isNoisy);
    }

    private void printRow(Workload workload, int index, boolean isLast, String remark) {
        var phases = results.values().stream()
                .map(result -> result.phases().get(index))
                .toList();
        out.printf("%-8s %,11d", phases.getFirst().name(), phases.getFirst().records());
        for (var result : results.values()) {
            var phase = result.phases().get(index);
            var finish = isLast ? "%.1f".formatted(result.finishSeconds()) : "";
            out.printf(
                    " %,13.0f %7.1f %6s %6.1f",
                    phase.rate(), phase.span().seconds(), finish, phase.span().cpuSeconds());
        }
        if (phases.size() > 1) {
            double ratio = phases.getFirst().rate() / phases.getLast().rate();
            double goal = contenders.getFirst() == Contender.GYRE_ON_FLINK ? TARGET_ON_FLINK : workload.targetRatio();
            ratios.computeIfAbsent(goal, target -> new ArrayList<>()).add(ratio);
            out.printf(" %7.2f", ratio);
        }
        out.println("   " + remark);
        results.forEach((contender, result) -> {
            var phase = result.phases().get(index);
            out.printf("        %-5s per record: %s%n", contender, phase.span().costPerRecord(phase.records()));
        });
    }

    /** Prints the summary, and returns whether every workload has run with correct results. */
    boolean finish() {
        if (finished < workloads.size()) {
            out.println("!!! FAILED: " + workloads.get(finished).name() + " has not run to its end");
            return false;
        }
        if (!hasWrongResults) {
            ratios.forEach((target, rows) -> out.printf(
                    "%s / %s = %.2f (geometric mean); target %.1f, reached in %d of %d rows%n",
                    contenders.getFirst(),
                    contenders.getLast(),
                    Math.exp(rows.stream().mapToDouble(Math::log).average().orElseThrow()),
                    target,
                    rows.stream().filter(ratio -> ratio >= target).count(),
                    rows.size()));
        }
        return !hasWrongResults;
    }
}
