package dev.gyre.bench.bugs;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of the benchmark. It prints each as it arrives from any thread, and a table for each set at the end. */
final class Scoreboard {
    /** One sweep. */
    record Trial(Workbench workbench, Subject subject, long firstSeed) {}

    private final List<Trial> trials;
    private final Map<Trial, Workbench.Result> results = new HashMap<>();

    Scoreboard(List<Trial> trials) {
        this.trials = trials;
    }

    synchronized void add(Trial trial, Workbench.Result result) {
        results.put(trial, result);
        var line = String.format(
                Locale.ROOT,
                "[%3d/%d] %-9s %-40s from %-8d %7s  %s",
                results.size(),
                trials.size(),
                trial.workbench().name(),
                trial.subject().name(),
                trial.firstSeed(),
                cell(trial),
                result.verdict().detail());
        System.out.println(line.stripTrailing());
    }

    /** Returns whether a sweep has ended in an error, or a control has failed. */
    synchronized boolean hasUnexpectedResult() {
        return trials.stream()
                .anyMatch(trial -> kind(trial) == Verdict.Kind.ERROR || (isControl(trial) && !isSuccess(trial)));
    }

    synchronized void printTables() {
        group(
                        trials,
                        trial -> trial.workbench().name() + ", "
                                + trial.subject().family().set())
                .forEach(this::printTable);
    }

    private void printTable(String title, List<Trial> table) {
        var columns = group(table, trial -> Long.toString(trial.firstSeed()));
        System.out.println();
        printRow(title + ": CPU seconds from seed", columns.keySet().stream());
        group(table, trial -> trial.subject().name())
                .forEach((name, row) -> printRow(name, row.stream().map(this::cell)));
        printRow(
                isControl(table.getFirst()) ? "passed" : "found",
                columns.values().stream()
                        .map(column -> column.stream().filter(this::isSuccess).count() + " of " + column.size()));
    }

    private String cell(Trial trial) {
        return switch (kind(trial)) {
            case FAILED ->
                isControl(trial)
                        ? "FAILED"
                        : String.format(Locale.ROOT, "%.1f", result(trial).cpu().toMillis() / 1e3);
            case PASSED -> isControl(trial) ? "passed" : "missed";
            case ERROR -> "ERROR";
        };
    }

    private boolean isSuccess(Trial trial) {
        return kind(trial) == (isControl(trial) ? Verdict.Kind.PASSED : Verdict.Kind.FAILED);
    }

    private Verdict.Kind kind(Trial trial) {
        return result(trial).verdict().kind();
    }

    private Workbench.Result result(Trial trial) {
        return Objects.requireNonNull(results.get(trial));
    }

    private static boolean isControl(Trial trial) {
        return trial.subject().bug().isEmpty();
    }

    private static Map<String, List<Trial>> group(List<Trial> trials, Function<Trial, String> key) {
        return trials.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    private static void printRow(String heading, Stream<String> cells) {
        System.out.printf("%-44s%s%n", heading, cells.map("%10s"::formatted).collect(Collectors.joining()));
    }
}
