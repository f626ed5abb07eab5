package dev.gyre.stream.testing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Compares the outputs of two runs of a job, regardless of order. */
final class OutputDifference {
    /** Enough to recognize a pattern. */
    private static final int EXAMPLES_MAX = 5;

    private OutputDifference() {}

    /** Describes the records that {@code actual} lacks, repeats and adds, or returns an empty result if there are none. */
    static <T> Optional<String> between(List<T> expected, List<T> actual) {
        var remaining = new LinkedHashMap<T, Integer>();
        expected.forEach(record -> remaining.merge(record, 1, Integer::sum));
        var repeated = new ArrayList<T>();
        var unexpected = new ArrayList<T>();
        for (var record : actual) {
            var count = remaining.computeIfPresent(record, (same, left) -> left - 1);
            if (count == null) {
                unexpected.add(record);
            } else if (count < 0) {
                repeated.add(record);
            }
        }
        var missing = new ArrayList<T>();
        remaining.forEach((record, left) -> missing.addAll(Collections.nCopies(Math.max(0, left), record)));
        var lines = line("missing", missing) + line("repeated", repeated) + line("unexpected", unexpected);
        return lines.isEmpty()
                ? Optional.empty()
                : Optional.of("Expected " + expected.size() + " records and found " + actual.size() + ":" + lines);
    }

    private static String line(String kind, List<?> records) {
        if (records.isEmpty()) {
            return "";
        }
        return records.stream()
                .limit(EXAMPLES_MAX)
                .map(String::valueOf)
                .collect(Collectors.joining(
                        ", ", "\n  " + records.size() + " " + kind + ": ", records.size() > EXAMPLES_MAX ? ", …" : ""));
    }
}
