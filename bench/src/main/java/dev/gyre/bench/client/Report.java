package dev.gyre.bench.client;

import dev.gyre.bench.OwnAndForeignCpuMeter;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The samples of all contenders and rounds, printed as a table and as ratios beside their targets. */
final class Report {
    private static final String LABEL = "%-28s %-23s";
    private static final String CELL = " %28s";

    private final Map<String, List<Sample>> samples = new LinkedHashMap<>();
    private final Map<String, String> failures = new LinkedHashMap<>();

    /** Adds the samples of a trial. */
    void add(String contender, List<Sample> more) {
        samples.computeIfAbsent(contender, name -> new ArrayList<>()).addAll(more);
    }

    /** Records a failed trial. The contender gets no figures, not even those of other rounds. */
    void fail(String contender, String reason) {
        add(contender, List.of());
        failures.put(contender, reason);
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    void print(List<Target> targets, PrintStream out) {
        out.printf("%n" + LABEL, "", "");
        samples.keySet().forEach(contender -> out.printf(CELL, contender));
        out.println();
        for (var row : Row.values()) {
            var title = row.title;
            for (var quantity : Quantity.values()) {
                if (isWorthPrinting(row, quantity)) {
                    out.printf(LABEL, title, quantity.title);
                    samples.keySet().forEach(name -> out.printf(CELL, cell(name, row, quantity)));
                    out.println(quantity == Quantity.OTHERS ? "  the machine was not idle" : "");
                    title = "";
                }
            }
        }
        out.println();
        targets.forEach(target -> print(target, out));
        failures.forEach((contender, reason) -> out.println(contender + " has no figures: " + reason));
    }

    private String cell(String contender, Row row, Quantity quantity) {
        double figure = figure(contender, row, quantity);
        double[] values = values(contender, row, quantity);
        return Double.isNaN(figure) || values.length == 1
                ? quantity.format(figure)
                : "%s (%s-%s)"
                        .formatted(
                                quantity.format(figure),
                                quantity.format(values[0]),
                                quantity.format(values[values.length - 1]));
    }

    private boolean isWorthPrinting(Row row, Quantity quantity) {
        double threshold = switch (quantity) {
            case FAILED -> 0;
            case OTHERS -> OwnAndForeignCpuMeter.NOISY;
            default -> Double.NEGATIVE_INFINITY;
        };
        return samples.keySet().stream().anyMatch(contender -> figure(contender, row, quantity) > threshold);
    }

    private void print(Target target, PrintStream out) {
        boolean isMinimum = target.quantity() == Quantity.RATE;
        Comparator<String> byFigure = Comparator.comparingDouble(name -> figure(name, target.row(), target.quantity()));
        var variants = samples.keySet().stream()
                .filter(name -> name.equals(target.reference()) || name.startsWith(target.reference() + "-"))
                .toList();
        if (variants.isEmpty()
                || variants.stream().anyMatch(name -> Double.isNaN(figure(name, target.row(), target.quantity())))) {
            return;
        }
        var best = Collections.max(variants, isMinimum ? byFigure : byFigure.reversed());
        double ratio = figure(target.subject(), target.row(), target.quantity())
                / figure(best, target.row(), target.quantity());
        if (Double.isNaN(ratio)) {
            return;
        }
        double cpuRatio =
                figure(target.subject(), target.row(), Quantity.CPU) / figure(best, target.row(), Quantity.CPU);
        out.printf(
                "%-28s %-10s %-22s %6.2f   target: %s %s, %s%s%n",
                target.row().title,
                target.quantity().title,
                target.subject() + " / " + target.reference(),
                ratio,
                isMinimum ? "at least" : "at most",
                target.ratio(),
                (isMinimum ? ratio >= target.ratio() : ratio <= target.ratio()) ? "reached" : "MISSED",
                Double.isNaN(cpuRatio) ? "" : "; ratio of CPU time per request: %.2f".formatted(cpuRatio));
    }

    /** Returns the median of the samples, or NaN if there are none. Signs of trouble are reported by their maximum. */
    private double figure(String contender, Row row, Quantity quantity) {
        double[] values = values(contender, row, quantity);
        if (values.length == 0 || failures.containsKey(contender)) {
            return Double.NaN;
        }
        if (quantity == Quantity.FAILED || quantity == Quantity.OTHERS) {
            return values[values.length - 1];
        }
        return (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
    }

    private double[] values(String contender, Row row, Quantity quantity) {
        return samples.getOrDefault(contender, List.of()).stream()
                .filter(sample -> sample.row() == row && sample.quantity() == quantity)
                .mapToDouble(Sample::value)
                .sorted()
                .toArray();
    }
}
