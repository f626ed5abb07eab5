package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Statistics of what the nodes of a run usually do, which tell heartbeats from unusual steps in any protocol. */
final class Habits {
    /** The number of repetitions from which a step or the change of a field is routine. */
    private static final int ROUTINE = 8;

    /** With fewer types of messages, a number that each of them increases may well be the state of the service. */
    private static final int COUNTED_TYPES_MIN = 3;

    private static final Pattern VALUES = Pattern.compile("\\d+|\\(.*");

    /** Roles poll each other, so that the steps of their real work are routine too. A clock must then change far more often. */
    private static final int CLOCK_WITH_ROLES = 100;

    final boolean hasRoles;
    private final IdentityHashMap<Step, Behavior> behaviors = new IdentityHashMap<>();
    private final Map<Behavior, Integer> behaviorCounts = new LinkedHashMap<>();
    private final Map<String, Integer> changeCounts = new LinkedHashMap<>();
    private final Map<String, Integer> fieldCounts = new LinkedHashMap<>();

    /** The fields that mostly change in heartbeats, such as the ticks until a timeout. */
    private final Set<String> clocks = new TreeSet<>();

    /** The fields that count messages, or the writes and syncs of a file. */
    private final Set<String> counters = new TreeSet<>();

    /** A step without its node, time and values. Steps with equal behavior probably took the same path in the code. */
    private record Behavior(String event, Set<String> fields, Set<Object> effects) {}

    Habits(List<Step> steps, boolean hasRoles) {
        this.hasRoles = hasRoles;
        var known = new LinkedHashMap<Behavior, Behavior>();
        for (var step : steps) {
            var fields = new TreeSet<String>();
            for (var change : step.changes) {
                fields.add(change.field());
                changeCounts.merge(step.node + " " + change.path(), step.isStart() ? 0 : 1, Integer::sum);
            }
            fields.forEach(field -> fieldCounts.merge(field, step.isStart() ? 0 : 1, Integer::sum));
            var effects = new LinkedHashSet<Object>();
            step.effects.forEach(effect -> effects.add(List.of(effect.type(), effect.stack())));
            var event = VALUES.matcher(step.label).replaceAll("");
            var behavior = known.computeIfAbsent(new Behavior(event, fields, effects), Function.identity());
            behaviors.put(step, behavior);
            behaviorCounts.merge(behavior, 1, Integer::sum);
        }
        findClocks(steps);
        findFileCounters(steps);
        findMessageCounters(steps, step -> Stream.ofNullable(step.received).toList());
        findMessageCounters(steps, Step::sent);
    }

    /** Finds the fields that mostly change in routine steps. */
    private void findClocks(List<Step> steps) {
        countFields(steps.stream().filter(this::isRoutine).toList()).forEach((field, count) -> {
            if (count >= (hasRoles ? CLOCK_WITH_ROLES : ROUTINE) && 2 * count > fieldCounts.getOrDefault(field, 0)) {
                clocks.add(field);
            }
        });
    }

    /** Finds the fields that most syncs of a file change, and their neighbours that every write to a file changes. */
    private void findFileCounters(List<Step> steps) {
        var syncs = new LinkedHashMap<String, List<Step>>();
        var writes = new LinkedHashMap<String, List<Step>>();
        for (var step : steps) {
            if (step.kind == Step.Kind.SYNC && !step.changes.isEmpty()) {
                syncs.computeIfAbsent(of(step).event, absent -> new ArrayList<>())
                        .add(step);
            } else if (!step.isStart()) {
                step.effects.stream()
                        .filter(effect -> effect.kind() == Effect.Kind.WRITE)
                        .map(effect -> VALUES.matcher(effect.text()).replaceAll(""))
                        .distinct()
                        .forEach(file -> writes.computeIfAbsent(file, absent -> new ArrayList<>())
                                .add(step));
            }
        }
        var owners = new TreeSet<String>();
        syncs.values()
                .forEach(all -> countFields(all).forEach((field, count) -> {
                    if (2 * count > all.size() && !owner(field).isEmpty()) {
                        owners.add(owner(field));
                    }
                }));
        syncs.values()
                .forEach(all -> countFields(all).keySet().stream()
                        .filter(field -> owners.contains(owner(field)))
                        .forEach(counters::add));
        writes.values()
                .forEach(all -> countFields(all).forEach((field, count) -> {
                    if (count == all.size() && owners.contains(owner(field)) && !field.contains("[")) {
                        counters.add(field);
                    }
                }));
    }

    /** Finds the numbers that grow in every step that has messages, whatever their types are. */
    private void findMessageCounters(List<Step> steps, Function<Step, List<Transmission>> messages) {
        var types = new TreeSet<String>();
        var growing = new TreeSet<>(fieldCounts.keySet());
        for (var step : steps) {
            if (!step.isStart() && !step.isFirstKept && !messages.apply(step).isEmpty()) {
                messages.apply(step).forEach(message -> types.add(message.type));
                growing.retainAll(step.changes.stream()
                        .filter(Change::isIncrease)
                        .map(Change::field)
                        .toList());
            }
        }
        if (types.size() >= COUNTED_TYPES_MIN) {
            counters.addAll(growing);
        }
    }

    /** Returns the path of the object that has a field, which is empty for the service itself. */
    private static String owner(String field) {
        return field.substring(0, field.lastIndexOf('.') + 1);
    }

    private Map<String, Integer> countFields(List<Step> steps) {
        var counts = new LinkedHashMap<String, Integer>();
        steps.forEach(step -> of(step).fields.forEach(field -> counts.merge(field, 1, Integer::sum)));
        return counts;
    }

    /** Returns the changes of a step without sizes, clocks, counters and the state of Raft. */
    List<Change> essential(Step step) {
        return step.changes.stream().filter(change -> isEssential(step, change)).toList();
    }

    boolean isEssential(Step step, Change change) {
        return !step.isFirstKept
                && !change.isSize()
                && !isClock(change)
                && !isCounter(change)
                && !step.isOfRaft(change)
                && !(hasRoles && isGyres(step, change));
    }

    /** Returns whether a change is the work of Raft, of the recovery of a replica, or of the limits of a snapshot. */
    static boolean isGyres(Step step, Change change) {
        return change.isOfRaft()
                || (change.isReplicated() && (step.isStart() || step.isCatchingUp || change.isOfWholeMachine()))
                || Snapshot.NOT_SHOWN.equals(change.after());
    }

    boolean isClock(Change change) {
        return clocks.contains(change.field()) && !(hasRoles && change.isReplicated());
    }

    boolean isCounter(Change change) {
        return counters.contains(change.field());
    }

    /** Returns the single things that a step did in response to its kind of event. Each stands for a branch of the code. */
    List<String> traits(Step step) {
        var changes =
                essential(step).stream().map(change -> change.field() + (change.after() == null ? " removed" : ""));
        var effects = step.effects.stream()
                .filter(effect -> effect.message() != null
                        || effect.kind() == Effect.Kind.CALL
                        || effect.kind() == Effect.Kind.SIGNAL)
                .map(effect -> effect.type()
                        + effect.stack().stream().map(SourceLine::place).toList());
        return Stream.concat(changes, effects)
                .distinct()
                .map(trait -> of(step).event + " " + trait)
                .toList();
    }

    /** Returns the kind of a step's event, without its values. */
    String event(Step step) {
        return of(step).event;
    }

    private Behavior of(Step step) {
        return Objects.requireNonNull(behaviors.get(step));
    }

    /** Returns the number of steps that change the field of a change, on any node. */
    int frequency(Change change) {
        return fieldCounts.getOrDefault(change.field(), 0);
    }

    /** Returns whether a step changes a field other than the counters and clocks that change all the time. */
    private boolean makesProgress(Step step) {
        return step.changes.stream().anyMatch(change -> count(step, change) < ROUTINE);
    }

    boolean isRoutine(Step step) {
        return switch (step.kind) {
            case START, RESTART, CRASH, FAULT -> false;
            case MESSAGE, TIMER, SYNC, RAFT, TASK ->
                (behaviorCounts.getOrDefault(of(step), 0) >= ROUTINE || isIdle(step))
                        && !makesProgress(step)
                        && !servesClient(step)
                        && !step.has(Effect.Kind.WRITE);
        };
    }

    /** Returns whether a step does nothing, or only the housekeeping of an embedded Raft group. */
    private static boolean isIdle(Step step) {
        if (step.label.startsWith("raft_") || step.isInternal) {
            return step.changes.isEmpty()
                    && step.effects.stream()
                            .allMatch(effect -> effect.stack().isEmpty() && effect.kind() != Effect.Kind.SIGNAL);
        }
        return step.received == null && step.effects.isEmpty();
    }

    /** A cluster that is stuck refuses hundreds of probes, which would hide how it got there. */
    private static boolean servesClient(Step step) {
        return step.involvesClient() && step.sent().stream().noneMatch(reply -> reply.type.equals("error"));
    }

    private int count(Step step, Change change) {
        return changeCounts.getOrDefault(step.node + " " + change.path(), 0);
    }
}
