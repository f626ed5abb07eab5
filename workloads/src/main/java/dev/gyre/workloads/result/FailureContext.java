package dev.gyre.workloads.result;

import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Adds context to a failed verdict: the faults active during the offending operations, and the errors that nodes
 * returned.
 */
final class FailureContext {
    /** The maximum number of faults or errors listed. */
    private static final int SHOWN_MAX = 4;

    /** The maximum number of alternatives listed within an error: enough for the nodes of a usual cluster. */
    private static final int CHOICES_MAX = 5;

    private static final int TEXT_MAX = 300;
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** A number, or a name that ends with one, such as {@code n1}. */
    private static final Pattern NUMBERED = Pattern.compile("(?<!\\p{L})\\p{L}*+\\d+");

    private FailureContext() {}

    /** Adds its node to each process that a verdict names. Checkers know only the processes. */
    static String withNodes(RunResult<?, ?> run, String verdict) {
        return References.TO_PROCESS
                .matcher(verdict)
                .replaceAll(match -> run.nodeOf(Integer.parseInt(match.group(1)))
                        .map(node -> "$0 on " + Matcher.quoteReplacement(node))
                        .orElse("$0"));
    }

    /**
     * Returns a sentence about the faults that overlapped the operations named in {@code verdict}, or an empty list if
     * it names none or the run had no faults.
     */
    static List<String> faults(RunResult<?, ?> run, String verdict) {
        var named = References.operationsIn(verdict);
        var operations = run.history().stream()
                .filter(operation -> named.contains(operation.index()))
                .toList();
        var spans = FaultSpan.of(run.events());
        if (operations.isEmpty() || spans.isEmpty()) {
            return List.of();
        }
        long from = operations.stream().mapToLong(Operation::invokedNanos).min().orElseThrow();
        long until =
                operations.stream().mapToLong(Operation::completedNanos).max().orElseThrow();
        var times = Phrases.seconds(from, 3) + " to " + Phrases.seconds(until, 3);
        var overlapping = spans.stream()
                .filter(span -> span.start().atNanos() <= until && span.untilNanos() >= from)
                .sorted(Comparator.comparingInt(FaultSpan::number))
                .toList();
        if (overlapping.isEmpty()) {
            return List.of("No fault was active from " + times + ".");
        }
        var names = overlapping.stream()
                .limit(SHOWN_MAX)
                .map(FailureContext::describe)
                .collect(Collectors.joining("; "));
        return List.of("Faults from " + times + ": " + names + more(overlapping.size()) + ".");
    }

    private static String describe(FaultSpan span) {
        var until = span.stop().isEmpty() ? "" : " to " + Phrases.seconds(span.untilNanos(), 3);
        return span.name() + " (from " + Phrases.seconds(span.start().atNanos(), 3) + until + ")";
    }

    private static String more(int count) {
        return count > SHOWN_MAX ? "; and " + (count - SHOWN_MAX) + " more" : "";
    }

    /**
     * Counts the errors of operations, most frequent first. Messages that differ only in numbers count as one, as in
     * {@code no reply from {n0, n1}}.
     */
    static SequencedMap<String, Integer> errors(List<? extends Operation<?, ?>> history) {
        var counts = new LinkedHashMap<String, Integer>();
        for (var operation : history) {
            RpcError error = switch (operation.outcome()) {
                case Outcome.Ok<?> ok -> null;
                case Outcome.Failed<?>(RpcError why) -> why;
                case Outcome.Unknown<?>(RpcError why) -> why;
            };
            if (error != null && !FaultFreeOutcomeCounts.REFUSALS.contains(error.code()) && !isAbandoned(operation)) {
                counts.merge(Phrases.abridged(String.valueOf(error.getMessage()), TEXT_MAX), 1, Integer::sum);
            }
        }
        var kinds = new LinkedHashMap<List<String>, List<String>>();
        for (var text : counts.keySet()) {
            kinds.computeIfAbsent(List.of(NUMBER.split(text, -1)), absent -> new ArrayList<>())
                    .add(text);
        }
        var sorted = new LinkedHashMap<String, Integer>();
        kinds.values().stream()
                .map(texts -> Map.entry(
                        merged(texts), texts.stream().mapToInt(counts::get).sum()))
                .sorted(Comparator.comparingInt(entry -> -entry.getValue()))
                .forEach(entry -> sorted.merge(entry.getKey(), entry.getValue(), Integer::sum));
        return sorted;
    }

    /** Returns whether an operation was outstanding when its run was aborted. */
    static boolean isAbandoned(Operation<?, ?> operation) {
        return operation.outcome() instanceof Outcome.Unknown<?>(RpcError why)
                && why.text().equals(RunFailure.ABANDONED);
    }

    /** Merges texts that differ only in numbers into one, which lists the alternatives wherever they differ. */
    private static String merged(List<String> texts) {
        var numbers = texts.stream()
                .map(text ->
                        NUMBERED.matcher(text).results().map(MatchResult::group).iterator())
                .toList();
        return NUMBERED.matcher(texts.getFirst()).replaceAll(match -> {
            var choices =
                    new TreeSet<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
            numbers.forEach(ofText -> choices.add(ofText.next()));
            var shown = choices.stream().limit(CHOICES_MAX).collect(Collectors.joining(", "));
            return choices.size() == 1 ? shown : "{" + shown + (choices.size() > CHOICES_MAX ? ", …}" : "}");
        });
    }

    /** Returns a summary of the errors, or an empty list if there were none. */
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
