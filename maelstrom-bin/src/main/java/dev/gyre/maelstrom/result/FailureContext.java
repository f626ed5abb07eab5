package dev.gyre.maelstrom.result;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.engine.HistoryEvent;
import dev.gyre.maelstrom.engine.RunResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What happened around the operations that a verdict names, and what nodes said when they did not serve one. */
final class FailureContext {
    /** What a person takes in at a glance. */
    private static final int SHOWN_MAX = 4;

    private static final int TEXT_MAX = 300;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final String BEGINS = "start-";
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Checkers name operations as {@code operation 7}, and transactions as {@code T7}. */
    private static final Pattern NAMED = Pattern.compile("\\b(?:operation |T)(\\d{1,9})\\b");

    /** Answers that say what is stored: nothing has gone wrong. */
    private static final List<ErrorCode> ANSWERS =
            List.of(ErrorCode.KEY_DOES_NOT_EXIST, ErrorCode.KEY_ALREADY_EXISTS, ErrorCode.PRECONDITION_FAILED);

    private FailureContext() {}

    /** A fault while it was in force. */
    private record Window(String fault, long fromNanos, long untilNanos) {}

    /** The faults that were in force around the operations that a sentence names; no sentence if it names none or the run had no faults. */
    static List<String> faults(RunResult<?, ?> run, String verdict) {
        var named = new TreeSet<Integer>();
        var matcher = NAMED.matcher(verdict);
        while (matcher.find()) {
            named.add(Integer.valueOf(matcher.group(1)));
        }
        var operations = run.history().stream()
                .filter(operation -> named.contains(operation.index()))
                .toList();
        var windows = windows(run.events());
        if (operations.isEmpty() || windows.isEmpty()) {
            return List.of();
        }
        long from = operations.stream().mapToLong(Operation::invokedNanos).min().orElseThrow();
        long until =
                operations.stream().mapToLong(Operation::completedNanos).max().orElseThrow();
        var times = seconds(from) + " to " + seconds(until);
        var around = windows.stream()
                .filter(window -> window.fromNanos <= until && window.untilNanos >= from)
                .toList();
        if (around.isEmpty()) {
            return List.of("No fault was in force from " + times + ".");
        }
        var names = around.stream()
                .limit(SHOWN_MAX)
                .map(window -> window.fault + " (from " + seconds(window.fromNanos)
                        + (window.untilNanos == Long.MAX_VALUE ? ")" : " to " + seconds(window.untilNanos) + ")"))
                .collect(Collectors.joining("; "));
        return List.of("Faults from " + times + ": " + names + more(around.size()) + ".");
    }

    private static String more(int count) {
        return count > SHOWN_MAX ? "; and " + (count - SHOWN_MAX) + " more" : "";
    }

    private static List<Window> windows(List<HistoryEvent> events) {
        var windows = new ArrayList<Window>();
        var open = new LinkedHashMap<String, Integer>();
        for (var event : events) {
            if (!event.process().equals(HistoryEvent.NEMESIS)) {
                continue;
            }
            var kind = event.function().substring(event.function().indexOf('-') + 1);
            if (event.function().startsWith(BEGINS)) {
                open.put(kind, windows.size());
                windows.add(new Window(kind + " " + event.value().asText(), event.atNanos(), Long.MAX_VALUE));
            } else if (open.containsKey(kind)) {
                int index = open.remove(kind);
                var window = windows.get(index);
                windows.set(index, new Window(window.fault, window.fromNanos, event.atNanos()));
            }
        }
        return windows;
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f s", nanos / NANOS_PER_SECOND);
    }

    /** The errors of operations with their counts, the most frequent first. Texts that differ in numbers alone are counted as one. */
    static SequencedMap<String, Integer> errors(List<? extends Operation<?, ?>> history) {
        var counts = new LinkedHashMap<String, Integer>();
        var first = new LinkedHashMap<String, String>();
        var kinds = new LinkedHashMap<String, String>();
        for (var operation : history) {
            RpcError error = switch (operation.outcome()) {
                case Outcome.Ok<?> ok -> null;
                case Outcome.Failed<?>(RpcError why) -> why;
                case Outcome.Unknown<?>(RpcError why) -> why;
            };
            if (error != null && !ANSWERS.contains(error.code())) {
                var text = error.text().isEmpty() ? error.code().toString() : error.code() + ": " + error.text();
                var kind = kinds.computeIfAbsent(
                        text, absent -> NUMBER.matcher(absent).replaceAll("#"));
                first.putIfAbsent(kind, text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "…");
                counts.merge(kind, 1, Integer::sum);
            }
        }
        var sorted = new LinkedHashMap<String, Integer>();
        counts.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> -entry.getValue()))
                .forEach(entry -> sorted.put(first.get(entry.getKey()), entry.getValue()));
        return sorted;
    }

    /** The errors as a sentence; none if there were none. */
    static List<String> errorSentence(SequencedMap<String, Integer> errors) {
        if (errors.isEmpty()) {
            return List.of();
        }
        var shown = errors.entrySet().stream()
                .limit(SHOWN_MAX)
                .map(entry -> "\n  " + entry.getValue() + " × " + entry.getKey())
                .collect(Collectors.joining());
        return List.of("Operations ended with these errors:" + shown
                + (errors.size() > SHOWN_MAX ? "\n  and " + (errors.size() - SHOWN_MAX) + " other errors" : ""));
    }
}
