package dev.gyre.core.checker;

import dev.gyre.core.Outcome;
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
 * Judges totals by key and window of time: each add counts exactly once, in the window that it was told to belong to, and a window that was shown never changes.
 *
 * <p>Each window of a key is judged by itself, by the {@link ExactlyOnceChecker}. A read is one of every window up to the last that it shows, with 0 where it shows
 * nothing: a window that is over has all that is in it. An add of unknown outcome may be in any window of its key.
 */
public final class WindowedTotals {
    /** A node may forget old windows of a key, but not these many: a read that shows as many may leave out what is before them. */
    public static final int REMEMBERED = 100;

    /** Windows that were shown with different totals, which are told. */
    private static final int CHANGED_MAX = 10;

    private WindowedTotals() {}

    /**
     * Judges a history.
     *
     * @param history the operations, in order of invocation
     * @return as {@link PerKey} has it, with a key for each window of each key
     */
    public static CheckResult check(List<Operation<Keyed<String, WindowInput>, WindowOutput>> history) {
        var changed = changed(history);
        if (!changed.isEmpty()) {
            var details = new LinkedHashMap<String, Object>();
            details.put("changed", changed.stream().limit(CHANGED_MAX).toList());
            details.put("changed-count", changed.size());
            return new CheckResult(Validity.INVALID, changed.getFirst() + " (changed-window).", details);
        }
        return PerKey.check(byWindow(history), ExactlyOnceChecker::check);
    }

    /** What was shown of a window, and then something else. */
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
                                + " is shown with " + before + " and with " + total + ", which a read "
                                + ReportPhrases.where(operation) + " shows");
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

    /** An operation as one of a single window, unless it says nothing of that window. */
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

    /** Whether a read tells the total of a window: the window is over, and not forgotten. */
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

    /** All windows that were told, by key. */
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
