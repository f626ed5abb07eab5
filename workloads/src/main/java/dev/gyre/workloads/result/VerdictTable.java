package dev.gyre.workloads.result;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.text.Phrases;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/** A violation as a short sentence above a table of the operations that it names, in the order of their invocation. */
final class VerdictTable {
    private static final int ROWS_MAX = 12;

    /** Microseconds tell which of two operations came first. */
    private static final int DECIMALS = 6;

    /** Matches the clauses that only list operations. */
    private static final Pattern LISTS = Pattern.compile(
            "(" + Pattern.quote(References.PRECEDING) + "|" + Pattern.quote(References.CONCURRENT) + ").*");

    private VerdictTable() {}

    /**
     * Returns the sentence and the table as lines of one text, or nothing unless the result is a violation that names
     * operations.
     *
     * @param nodes returns the node to which a process sends its requests, if that is known
     */
    static <I, O> Optional<String> of(
            CheckResult check,
            WorkloadSpec<I, O> workload,
            List<Operation<I, O>> history,
            IntFunction<Optional<String>> nodes) {
        var named = References.operationsIn(check.sentence());
        var rows = history.stream()
                .filter(operation -> named.contains(operation.index()))
                .map(operation -> row(workload, operation, nodes))
                .toList();
        if (check.validity() != Validity.INVALID || rows.isEmpty()) {
            return Optional.empty();
        }
        var sentence = LISTS.matcher(check.sentence()).replaceFirst(".");
        return Optional.of(References.WHERE.matcher(sentence).replaceAll("($1)")
                + aligned(rows.stream().limit(ROWS_MAX).toList())
                + (rows.size() > ROWS_MAX ? "\n  and " + (rows.size() - ROWS_MAX) + " more" : ""));
    }

    private static <I, O> List<String> row(
            WorkloadSpec<I, O> workload, Operation<I, O> operation, IntFunction<Optional<String>> nodes) {
        return List.of(
                References.OPERATION + operation.index(),
                References.PROCESS
                        + operation.process()
                        + nodes.apply(operation.process())
                                .map(node -> " on " + node)
                                .orElse(""),
                Phrases.seconds(operation.invokedNanos(), DECIMALS) + " to "
                        + (operation.isUnknown() ? "?" : Phrases.seconds(operation.completedNanos(), DECIMALS)),
                Story.describe(workload, operation).replaceAll("\\p{Cc}+", " "));
    }

    private static String aligned(List<List<String>> rows) {
        var widths = new int[rows.getFirst().size()];
        for (var row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        var table = new StringBuilder();
        for (var row : rows) {
            var line = new StringBuilder("\n");
            for (int column = 0; column < widths.length; column++) {
                var cell = row.get(column);
                line.append("  ").append(cell).append(" ".repeat(widths[column] - cell.length()));
            }
            table.append(line.toString().stripTrailing());
        }
        return table.toString();
    }
}
