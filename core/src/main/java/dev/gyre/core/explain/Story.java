package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a run in which the application's code ran, and the links between them. Gyre's own traffic is left out, and a
 * command appears only on the first replica that applies it.
 *
 * <p>A link has a strength below 1: the share of one step's relevance that passes to the other.
 */
final class Story {
    /** Links a request, its handling and its outcome. */
    private static final double REQUEST = 0.85;

    /** Links successive changes of one entry, or of one element of a list. */
    private static final double SAME_ENTRY = 0.7;

    /** Links a timer to the step that set it. That is weak, because it also links the rounds of a loop. */
    private static final double TIMER = 0.5;

    /** Links a step to the last change of its node, which it may have read. */
    private static final double LAST_CHANGE = 0.5;

    record Link(Step to, double strength) {}

    /** The faults, in order. */
    final List<Step> faults = new ArrayList<>();

    private final Map<Step, List<Link>> links = new LinkedHashMap<>();
    private final Map<Step, List<Change>> changes = new LinkedHashMap<>();
    /** The last change of each entry of a replicated state, on the replica that was ahead. */
    private final Map<String, Change> newest = new LinkedHashMap<>();

    private final Focus focus;

    Story(List<Step> all, Symptoms symptoms, Habits habits, Focus focus) {
        this.focus = focus;
        var lastChanges = new LinkedHashMap<String, Step>();
        var writers = new LinkedHashMap<String, Step>();
        for (var step : all) {
            boolean opens = step.changes.stream().anyMatch(Change::isOfWholeMachine);
            var own = habits.essential(step).stream()
                    .filter(change -> !change.isReplicated()
                            || step.has(Effect.Kind.CALLBACK)
                            || (!opens && continuesNewest(step, change)))
                    .toList();
            own.stream().filter(Change::isReplicated).forEach(change -> newest.put(entryOf(step, change), change));
            if (step.kind == Step.Kind.FAULT) {
                faults.add(step);
            } else if (symptoms.steps().contains(step)
                    || (step.kind != Step.Kind.START && (!own.isEmpty() || runsApplication(step)))) {
                links.put(step, new ArrayList<>());
                changes.put(step, own);
                linkToCauses(step);
                var earlier = own.isEmpty() ? lastChanges.get(step.node) : lastChanges.put(step.node, step);
                link(step, earlier, LAST_CHANGE, 0);
                own.stream()
                        .flatMap(change -> entries(step, change))
                        .forEach(entry -> link(step, writers.put(entry, step), SAME_ENTRY, SAME_ENTRY));
            }
        }
    }

    /** Returns whether a replica changes the newest value of an entry, rather than following another replica. */
    private boolean continuesNewest(Step step, Change change) {
        var last = newest.get(entryOf(step, change));
        return last == null || Objects.equals(last.after(), change.before());
    }

    private static String ownerOf(Step step, Change change) {
        return change.isReplicated() ? Recorder.roleOf(step.node) : step.node;
    }

    private static String entryOf(Step step, Change change) {
        return ownerOf(step, change) + " " + change.path();
    }

    private static boolean runsApplication(Step step) {
        return (step.received != null && step.received.isOfApplication)
                || step.effects.stream().anyMatch(Story::isOfApplication);
    }

    private static boolean isOfApplication(Effect effect) {
        return switch (effect.kind()) {
            case CALLBACK, FAILURE -> true;
            case SEND ->
                !effect.stack().isEmpty()
                        || (effect.message() != null && effect.message().isToClient());
            case CALL, QUERY, WRITE -> !effect.stack().isEmpty();
            case SYNC, TIMER, SIGNAL, LOG -> false;
        };
    }

    private void linkToCauses(Step step) {
        step.causes.forEach(cause -> link(step, cause, REQUEST, REQUEST));
        if (step.trigger != null) {
            boolean isLoop = step.kind == Step.Kind.TIMER && !step.trigger.defers() && !step.involvesClient();
            link(step, step.trigger, isLoop ? TIMER : REQUEST, isLoop ? TIMER : REQUEST);
        }
        if (step.received != null && step.received.request != null) {
            link(step, step.received.request.sender, REQUEST, REQUEST);
        }
        for (var reply : step.sent()) {
            if (reply.request != null) {
                reply.request.deliveries.forEach(handler -> link(step, handler, REQUEST, REQUEST));
            }
        }
    }

    /** Returns names for what a change concerns. The elements of a list move, so they are known by their values. */
    private Stream<String> entries(Step step, Change change) {
        return focus.isOfList(change)
                ? Stream.concat(Stream.ofNullable(change.before()), Stream.ofNullable(change.after()))
                        .map(value -> ownerOf(step, change) + " " + change.field() + value)
                : Stream.of(entryOf(step, change));
    }

    private void link(Step later, @Nullable Step earlier, double backwards, double forwards) {
        if (earlier != null && links.containsKey(earlier)) {
            linksOf(later).add(new Link(earlier, backwards));
            linksOf(earlier).add(new Link(later, forwards));
        }
    }

    /** Returns the steps in order. */
    Set<Step> steps() {
        return Collections.unmodifiableSet(links.keySet());
    }

    List<Link> linksOf(Step step) {
        return links.getOrDefault(step, List.of());
    }

    List<Change> changesOf(Step step) {
        return changes.getOrDefault(step, List.of());
    }

    /** Returns whether a step changes or sends anything, or makes a request. */
    boolean acts(Step step) {
        return !changesOf(step).isEmpty()
                || step.effects.stream()
                        .anyMatch(effect -> isOfApplication(effect)
                                && (effect.kind() != Effect.Kind.CALLBACK
                                        || effect.stack().isEmpty()));
    }

    /** Returns the texts with the values that a step has received, sent and changed. An index of a list is not a value. */
    Stream<String> textsOf(Step step) {
        var messages = Stream.ofNullable(step.receiver().received)
                .filter(message -> message.isOfApplication)
                .flatMap(message -> Stream.concat(
                        Stream.of(message), Stream.ofNullable(step.hasFailedRequest ? message.request : null)))
                .map(message -> message.body);
        var effects = step.effects.stream().filter(Story::isOfApplication).map(Effect::content);
        var values = changesOf(step).stream()
                .map(change -> (focus.isOfList(change) ? "" : change.path().replaceAll("\\[([^]]*)]", " \"$1\"")) + " "
                        + change.before() + " " + change.after());
        return Stream.of(messages, effects, values).flatMap(texts -> texts);
    }

    /** Returns a step without its node and values. Steps of equal shape probably took the same path through the code. */
    Set<String> shapeOf(Step step, Clues clues) {
        var shape = new TreeSet<>(List.of(Recorder.roleOf(step.node) + " " + step.hasFailedRequest + step.isStart()));
        var callbacks = step.callbacks();
        if (callbacks.size() > 1) { // batches come in too many combinations
            shape.add(
                    Collections.max(callbacks, Comparator.comparingDouble(callback -> clues.weightOf(callback.text())))
                            .type());
            return shape;
        }
        var message = step.receiver().received;
        if (message != null && message.isOfApplication) {
            shape.add("gets " + message.type + " " + (message.request == null ? "" : message.request.type));
        }
        step.effects.stream()
                .filter(Story::isOfApplication)
                .forEach(effect -> shape.add(effect.type() + effect.stack()));
        changesOf(step).forEach(change -> shape.add(change.field() + (change.after() == null ? " removed" : "")));
        return shape;
    }
}
