package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The score of a challenge: a table of its targets and the measured values. */
final class ScoreTable {
    private final List<List<String>> rows = new ArrayList<>();
    private Validity validity = Validity.VALID;

    ScoreTable() {
        rows.add(List.of("run", "check", "figure", "must be", ""));
    }

    /** Adds the rows of one run. A missing value counts as a failure, unless the verdict of the run is unknown. */
    void add(Challenge.Stage stage, Score score) {
        row(stage, "verdict", score.validity().name().toLowerCase(Locale.ROOT), "valid", score.validity());
        for (var mark : stage.marks()) {
            Optional<Double> figure = score.figures().apply(mark.figure());
            boolean met = figure.isPresent() && figure.get() < mark.limit();
            var unmet = figure.isEmpty() && score.validity() == Validity.UNKNOWN ? Validity.UNKNOWN : Validity.INVALID;
            row(
                    stage,
                    mark.figure().label(),
                    figure.map(ScoreTable::number).orElse("none"),
                    "< " + number(mark.limit()),
                    met ? Validity.VALID : unmet);
        }
    }

    private void row(Challenge.Stage stage, String check, String figure, String limit, Validity met) {
        validity = validity.and(met);
        String verdict = switch (met) {
            case VALID -> "pass";
            case UNKNOWN -> "unknown";
            case INVALID -> "FAIL";
        };
        rows.add(List.of(stage.name(), check, figure, limit, verdict));
    }

    Validity validity() {
        return validity;
    }

    private static String number(double value) {
        return value == Math.rint(value)
                ? String.format(Locale.ROOT, "%.0f", value)
                : String.format(Locale.ROOT, "%.2f", value);
    }

    @Override
    public String toString() {
        int columns = rows.getFirst().size();
        int[] widths = new int[columns];
        for (var row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        var lines = new ArrayList<String>();
        for (var row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + 2));
            }
            lines.add(line.toString().stripTrailing());
        }
        return String.join("\n", lines);
    }
}
