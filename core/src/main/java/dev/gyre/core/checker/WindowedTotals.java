package dev.gyre.core.checker;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A checker for totals per key and time window. Every add must count exactly once, in the window that its
 * acknowledgement names, and the total of a window must never change once a read has returned it.
 *
 * <pre>{@code
 * Keyed<String, WindowInput> add = new Keyed<>("x", new WindowInput.Add(5));
 * Keyed<String, WindowInput> read = new Keyed<>("x", new WindowInput.Read(true));
 * var totals = new WindowOutput.Windows(new TreeMap<>(Map.of(1000L, 5L)));
 *
 * // VALID: the add was assigned to the window that starts at 1000, and is counted there.
 * CheckResult result = WindowedTotals.check(List.of(
 *         new Operation<>(0, 0, add, 0, new Outcome.Ok<>(new WindowOutput.Added(1000)), 10),
 *         new Operation<>(1, 0, read, 20, new Outcome.Ok<>(totals), 30)));
 * }</pre>
 *
 * <p>Each window of each key is checked separately by {@link ExactlyOnceChecker}. A read counts as a read of every
 * window up to the last one that it returns, with a total of 0 for the windows that it omits. An add with an unknown
 * outcome may count in any window of its key.
 *
 * <p>The {@linkplain CheckResult#kind kind} of a violation is {@code changed-window}, or one of that checker's.
 */
public final class WindowedTotals {
    /**
     * The number of windows per key that a node must retain. A read that returns at least this many windows may omit
     * earlier ones.
     */
    public static final int REMEMBERED = 100;

    /** The maximum number of changed windows listed in the details. */
    private static final int CHANGED_MAX = 10;

    private WindowedTotals() {}

    /**
     * Checks a history of adds and reads.
     *
     * @param history the operations, in order of invocation
     * @return an invalid result with the details {@code changed} and {@code changed-count} if the total of a window
     *     changed. Otherwise, the result of {@link PerKey#check}, where each window is a key named like {@code "x from
     *     1000"}.
     */
    public static CheckResult check(List<Operation<Keyed<String, WindowInput>, WindowOutput>> history) {
        var changed = changed(history);
        if (!changed.isEmpty()) {
            var details = new LinkedHashMap<String, Object>();
            details.put("changed", changed.stream().limit(CHANGED_MAX).toList());
            details.put("changed-count", changed.size());
            return CheckResult.invalid("changed-window", changed.getFirst() + " (changed-window).", details);
        }
        return PerKey.check(byWindow(history), ExactlyOnceChecker::check);
    }

    /** Returns a description of each read that returned a different total for a window than the first read did. */
    private static List<String> changed(List<Operation<Keyed<String, WindowInput>, WindowOutput>> history) {
        record Window(String key, long start) {}
        var shown = new HashMap<Window, Long>();
        var changed = new ArrayList<String>();
        for (var operation : history) {
            if (operation.outcome() instanceof Outcome.Ok<WindowOutput>(WindowOutput.Windows(var totals))) {
                var key = operation.input().key();
                totals.forEach((start, total) -> {
                    var before = shown.putIfAbsent(new Window(key, start), total);
                    if (before != null && !before.equals(total)) {
                        changed.add("Key " + key + ": the window from " + start
                                + " had the total " + before + ", but another read "
                                + ReportPhrases.where(operation) + " returned " + total);
                    }
                });
            }
        }
        return changed;
    }

    private static List<Operation<Keyed<String, CounterInput>, CounterOutput>> byWindow(
            List<Operation<Keyed<String, WindowInput>, WindowOutput>> history) {
        var starts = starts(history);
        var result = new ArrayList<Operation<Keyed<String, CounterInput>, CounterOutput>>();
        for (var operation : history) {
            var key = operation.input().key();
            for (long start : starts.getOrDefault(key, new TreeSet<>())) {
                inWindow(operation, start).ifPresent(result::add);
            }
        }
        return result;
    }

    /** Projects an operation onto one window. Returns empty if the operation says nothing about that window. */
    private static Optional<Operation<Keyed<String, CounterInput>, CounterOutput>> inWindow(
            Operation<Keyed<String, WindowInput>, WindowOutput> operation, long start) {
        var outcome = operation.outcome();
        return switch (operation.input().input()) {
            case WindowInput.Add add
            when outcome instanceof Outcome.Ok<WindowOutput>(WindowOutput.Added(long window)) && window != start ->
                Optional.empty();
            case WindowInput.Add(long value) ->
                Optional.of(ofWindow(operation, start, new CounterInput.Add(value), new CounterOutput.Added()));
            case WindowInput.Read(boolean isFinal)
            when outcome instanceof Outcome.Ok<WindowOutput>(WindowOutput.Windows(var totals))
                    && covers(totals, start, isFinal) -> {
                var total = new CounterOutput.Value(totals.getOrDefault(start, 0L));
                yield Optional.of(ofWindow(operation, start, new CounterInput.Read(isFinal), total));
            }
            case WindowInput.Read read -> Optional.empty();
        };
    }

    /** Returns whether a read determines the total of a window, which must be closed and still retained. */
    private static boolean covers(SortedMap<Long, Long> totals, long start, boolean isFinal) {
        boolean isOver = isFinal || (!totals.isEmpty() && totals.lastKey() >= start);
        return isOver && (totals.size() < REMEMBERED || totals.firstKey() <= start);
    }

    private static Operation<Keyed<String, CounterInput>, CounterOutput> ofWindow(
            Operation<Keyed<String, WindowInput>, WindowOutput> operation,
            long start,
            CounterInput input,
            CounterOutput answer) {
        var keyed = new Keyed<>(operation.input().key() + " from " + start, input);
        return PerKey.restated(operation, keyed, operation.outcome().map(ok -> answer));
    }

    /** Returns the start times of all windows that appear in any result, by key. */
    private static Map<String, SortedSet<Long>> starts(
            List<Operation<Keyed<String, WindowInput>, WindowOutput>> history) {
        var starts = new TreeMap<String, SortedSet<Long>>();
        for (var operation : history) {
            if (operation.outcome() instanceof Outcome.Ok<WindowOutput>(var output)) {
                var ofKey = starts.computeIfAbsent(operation.input().key(), first -> new TreeSet<>());
                switch (output) {
                    case WindowOutput.Added(long window) -> ofKey.add(window);
                    case WindowOutput.Windows(var totals) -> ofKey.addAll(totals.keySet());
                }
            }
        }
        return starts;
    }
}
