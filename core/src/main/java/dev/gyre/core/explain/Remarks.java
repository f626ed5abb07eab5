package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The facts about a step that only other steps reveal, such as that a restart has undone it. */
final class Remarks {
    /** The kinds of remarks, the most telling first. */
    enum Kind {
        UNSYNCED,
        AHEAD_OF_SYNC,
        DUPLICATE,
        INTERRUPTED,
        REPEATED,
        UNDOING,
        LAST_CHANGE,
        FORGOTTEN,
        OUTDATED,
        OVERTAKEN,
        MISSING
    }

    /** Matches the id of a node. A list of those, such as the votes of an election, is emptied by design. */
    private static final Pattern NODE = Pattern.compile("\"n\\d+\"");

    /** A request that is made more often is probably a poll. */
    private static final int REPETITIONS_MAX = 3;

    private final IdentityHashMap<Step, Map<Kind, String>> remarks = new IdentityHashMap<>();
    private final IdentityHashMap<Step, Set<String>> forgottenFields = new IdentityHashMap<>();
    private final List<Step> steps;
    private final Habits habits;
    private final Focus focus;

    /**
     * Finds the remarks about a run.
     *
     * @param endsWithFailure whether the last step is the one that has failed
     */
    Remarks(List<Step> steps, Habits habits, Focus focus, boolean endsWithFailure) {
        this.steps = steps;
        this.habits = habits;
        this.focus = focus;
        findLosses();
        findDisorder();
        if (habits.hasRoles) {
            findInterruptions();
            findRepetitions();
        }
        if (endsWithFailure) {
            findLastChanges();
            findMissingMessages();
        }
    }

    boolean has(Step step, Kind kind) {
        return of(step).containsKey(kind);
    }

    boolean hasAny(Step step) {
        return remarks.containsKey(step);
    }

    /** Returns the first remark about a step, or the empty string if there is none. */
    String mostTelling(Step step) {
        return of(step).values().stream().findFirst().orElse("");
    }

    /** Returns the kinds of the remarks about a step, and the fields of its changes that a restart has undone. */
    Stream<String> traits(Step step) {
        return Stream.concat(
                of(step).keySet().stream().map(Kind::name),
                forgottenFields.getOrDefault(step, new TreeSet<>()).stream().map(field -> "forgotten " + field));
    }

    private Map<Kind, String> of(Step step) {
        return remarks.getOrDefault(step, new EnumMap<>(Kind.class));
    }

    private void add(Step step, Kind kind, String text) {
        if (!step.isStart()) {
            remarks.computeIfAbsent(step, absent -> new EnumMap<>(Kind.class)).putIfAbsent(kind, text);
        }
    }

    /** Finds the writes and changes that were undone, and the messages that may have revealed those writes. */
    private void findLosses() {
        var writers = new TreeMap<String, Step>();
        int first = steps.getFirst().number;
        for (var step : steps) {
            step.unsynced.forEach(writer -> add(writer, Kind.UNSYNCED, "not synced before #" + step.number));
            step.unsynced.stream()
                    .filter(writer -> !writer.isStart())
                    .findFirst()
                    .ifPresent(writer -> steps.subList(Math.max(0, writer.number - first), step.number - first).stream()
                            .filter(later -> later.node.equals(step.node)
                                    && !later.sent().isEmpty())
                            .forEach(later ->
                                    add(later, Kind.AHEAD_OF_SYNC, "sends before #" + writer.number + " is synced")));
            for (var change : habits.essential(step)) {
                var writer = writers.put(step.node + " " + change.path(), step);
                if (step.kind == Step.Kind.RESTART && writer != null) {
                    forgottenFields
                            .computeIfAbsent(writer, absent -> new TreeSet<>())
                            .add(change.field());
                    add(writer, Kind.FORGOTTEN, "forgotten in #" + step.number);
                } else if (writer != null && isStoredRemoval(writer, step, change)) {
                    add(step, Kind.UNDOING, "undoes #" + writer.number);
                }
            }
        }
    }

    /** Returns whether a step that writes takes back an element of a list that was written, as when it truncates a log. */
    private boolean isStoredRemoval(Step writer, Step step, Change change) {
        return change.after() == null
                && focus.isOfList(change)
                && !NODE.matcher(String.valueOf(change.before())).matches()
                && writer.has(Effect.Kind.WRITE)
                && step.has(Effect.Kind.WRITE);
    }

    /** Finds the messages that have changed their receiver although they were duplicated or late. */
    private void findDisorder() {
        var newest = new TreeMap<String, Step>();
        var restarts = new TreeMap<String, Long>();
        for (var step : steps) {
            var message = step.received;
            if (step.kind == Step.Kind.RESTART) {
                restarts.put(step.node, step.atNanos);
            }
            if (message == null || message.isFromClient()) {
                continue;
            }
            var link = message.src + " " + message.dest;
            var rival = newest.get(link);
            boolean isOvertaken =
                    rival != null && rival.received != null && rival.received.sentNanos > message.sentNanos;
            if (!isOvertaken) {
                newest.put(link, step);
            }
            if (habits.essential(step).isEmpty()) {
                continue;
            }
            if (!message.deliveries.getFirst().equals(step)) {
                add(step, Kind.DUPLICATE, "duplicate of #" + message.deliveries.getFirst().number);
            } else if (message.sentNanos < restarts.getOrDefault(step.node, 0L)) {
                add(step, Kind.OUTDATED, "sent before the restart");
            } else if (isOvertaken && rival != null) {
                add(step, Kind.OVERTAKEN, "overtaken by #" + rival.number);
            }
        }
    }

    /** Finds the requests whose node crashed before it got their outcomes, so that their callbacks never ran. */
    private void findInterruptions() {
        var crashes = new TreeMap<String, Step>();
        for (var step : steps.reversed()) {
            var crash = crashes.get(step.node);
            if (step.kind == Step.Kind.CRASH) {
                crashes.put(step.node, step);
            } else if (crash != null && step.openRequests > 0) {
                add(step, Kind.INTERRUPTED, "crashes at " + Text.seconds(crash.atNanos) + ", before the outcome");
            }
        }
    }

    /** Finds the requests that a role makes again with the same values, unless it does so all the time. */
    private void findRepetitions() {
        var senders = new LinkedHashMap<String, List<Step>>();
        for (var step : steps) {
            step.effects.stream()
                    .filter(effect -> !effect.stack().isEmpty()
                            && (effect.message() == null
                                    ? effect.kind() == Effect.Kind.CALL
                                    : effect.message().inReplyTo < 0)
                            && !effect.content().equals(effect.type()))
                    .map(effect -> Recorder.roleOf(step.node) + " " + effect.content())
                    .distinct()
                    .forEach(request -> senders.computeIfAbsent(request, absent -> new ArrayList<>())
                            .add(step));
        }
        senders.values().stream()
                .filter(all -> all.size() <= REPETITIONS_MAX)
                .forEach(all -> all.stream()
                        .skip(1)
                        .forEach(step -> add(step, Kind.REPEATED, "repeats a request of #" + all.getFirst().number)));
    }

    /** Finds the steps that gave the focus the values that it had on the failing node. */
    private void findLastChanges() {
        var failure = steps.getLast();
        var seen = new TreeSet<String>();
        for (var step : steps.reversed().subList(1, steps.size())) {
            for (var change : step.node.equals(failure.node) ? step.changes : List.<Change>of()) {
                if (focus.contains(change) && seen.add(change.path())) {
                    add(step, Kind.LAST_CHANGE, "last change of " + change.path());
                }
            }
        }
    }

    /** Finds the news that had not reached the failing node. */
    private void findMissingMessages() {
        var failure = steps.getLast();
        for (var step : steps) {
            for (var message : step.node.equals(failure.node) ? List.<Transmission>of() : step.sent()) {
                if (message.dest.equals(failure.node)
                        && (message.isOfApplication || !habits.hasRoles)
                        && message.isMissingAt(failure)
                        && !habits.isRoutine(step)) {
                    add(
                            step,
                            Kind.MISSING,
                            message.dest + " had not received this " + message.type + " by #" + failure.number);
                }
            }
        }
    }
}
