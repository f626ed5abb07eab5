package dev.gyre.testsupport.search;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The counts and failures of a search. It is thread-safe. */
final class Tally {
    private final Map<SweepMethod, Count> counts = new LinkedHashMap<>();
    private final Map<SweepMethod, String> skips = new LinkedHashMap<>();
    private final List<Failure> failures = new ArrayList<>();

    private record Count(long passed, long failed, Duration time) {
        static final Count ZERO = new Count(0, 0, Duration.ZERO);

        Count plus(Count other) {
            return new Count(passed + other.passed, failed + other.failed, time.plus(other.time));
        }
    }

    Tally(List<SweepMethod> sweeps) {
        sweeps.forEach(sweep -> counts.put(sweep, Count.ZERO));
    }

    synchronized void passed(SweepMethod sweep, Duration time) {
        counts.merge(sweep, new Count(1, 0, time), Count::plus);
    }

    synchronized void skipped(SweepMethod sweep, String reason) {
        skips.put(sweep, reason);
    }

    /** Records a failure, and returns the number of failures of its sweep. */
    synchronized long failed(Failure failure, Duration time) {
        failures.add(failure);
        counts.merge(failure.sweep(), new Count(0, 1, time), Count::plus);
        return counts.getOrDefault(failure.sweep(), Count.ZERO).failed();
    }

    /** Returns whether some seeds have run, and all of them have passed. */
    synchronized boolean isSuccess() {
        return failures.isEmpty() && total().passed() > 0;
    }

    synchronized String summary() {
        long visited = counts.values().stream()
                .filter(count -> !count.equals(Count.ZERO))
                .count();
        return String.format(
                Locale.ROOT,
                "%,d seeds passed and %,d failed, in %d of %d sweeps",
                total().passed(),
                total().failed(),
                visited,
                counts.size());
    }

    /**
     * Returns a table of the counts, the skipped sweeps, the failures and the summary.
     *
     * @param rowOf returns the name of the row in which a sweep is counted
     */
    synchronized List<String> report(Function<SweepMethod, String> rowOf) {
        var rows = new TreeMap<String, Count>();
        counts.forEach((sweep, count) -> rows.merge(rowOf.apply(sweep), count, Count::plus));
        var lines = new ArrayList<>(List.of("    passed  failed   seconds"));
        rows.forEach((name, count) -> lines.add(String.format(
                Locale.ROOT,
                "%,10d %7d %9.1f  %s",
                count.passed(),
                count.failed(),
                count.time().toMillis() / 1e3,
                name)));
        skips.forEach((sweep, reason) -> lines.add("SKIPPED " + sweep + ": " + reason));
        failures.stream()
                .sorted(Comparator.comparing(failure -> failure.sweep().toString()))
                .forEach(failure -> lines.addAll(failure.lines()));
        lines.add(summary());
        return lines;
    }

    private Count total() {
        return counts.values().stream().reduce(Count.ZERO, Count::plus);
    }
}
