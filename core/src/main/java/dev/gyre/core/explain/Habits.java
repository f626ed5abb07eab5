package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.Comparator;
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

    private static final Pattern VALUES = Pattern.compile("\\d+|\\(.*");

    private final IdentityHashMap<Step, Behavior> behaviors = new IdentityHashMap<>();
    private final Map<Behavior, Integer> behaviorCounts = new LinkedHashMap<>();
    private final Map<String, Integer> changeCounts = new LinkedHashMap<>();
    private final Map<String, Integer> fieldCounts = new LinkedHashMap<>();

    /** The fields that change whatever a step is about, such as clocks and the counters of a log file. */
    private final Set<String> bookkeeping = new TreeSet<>();

    /** A step without its node, time and values. Steps with equal behavior probably took the same path in the code. */
    record Behavior(String event, Set<String> fields, Set<Object> effects) {}

    Habits(List<Step> steps) {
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
    }

    /** Finds the fields that mostly change in routine steps. */
    private void findClocks(List<Step> steps) {
        countFields(steps.stream().filter(this::isRoutine).toList()).forEach((field, count) -> {
            if (count >= ROUTINE && 2 * count > fieldCounts.getOrDefault(field, 0) && !field.contains("[")) {
                bookkeeping.add(field);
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
                        .forEach(bookkeeping::add));
        writes.values()
                .forEach(all -> countFields(all).forEach((field, count) -> {
                    if (count == all.size() && owners.contains(owner(field)) && !field.contains("[")) {
                        bookkeeping.add(field);
                    }
                }));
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

    /** Returns the changes of a step without sizes, bookkeeping and the state of Raft. */
    List<Change> essential(Step step) {
        return step.changes.stream().filter(change -> isEssential(step, change)).toList();
    }

    private boolean isEssential(Step step, Change change) {
        return !step.isFirstKept && !change.isSize() && !bookkeeping.contains(change.field()) && !step.isOfRaft(change);
    }

    /** Returns the single things that a step did in response to its kind of event. Each stands for a branch of the code. */
    List<String> traits(Step step) {
        var changes = essential(step).stream()
                .map(change -> change.field() + (change.before() == null ? "+" : change.after() == null ? "-" : ""));
        var effects = step.effects.stream()
                .filter(effect -> effect.message() != null || effect.kind() == Effect.Kind.CALL)
                .map(effect -> effect.type()
                        + effect.stack().stream().map(SourceLine::place).toList());
        return Stream.concat(changes, effects)
                .distinct()
                .map(trait -> of(step).event + " " + trait)
                .toList();
    }

    Behavior of(Step step) {
        return Objects.requireNonNull(behaviors.get(step));
    }

    /** Returns 1 for a step that is the only one of its kind, and less the more there are. */
    double rarity(Step step) {
        return 1 / Math.sqrt(behaviorCounts.getOrDefault(of(step), 1));
    }

    /** Returns 1 for a field that changes once on its node, and less the more often it does. */
    double rarity(Step step, Change change) {
        return 1 / Math.sqrt(Math.max(1, count(step, change)));
    }

    /** Returns up to 1 for a step that changes many fields which few other steps change, as an election does. */
    double upheaval(Step step) {
        double sum = of(step).fields.stream()
                .filter(field -> !bookkeeping.contains(field))
                .mapToDouble(field -> 1 / Math.sqrt(Math.max(1, fieldCounts.getOrDefault(field, 1))))
                .sum();
        return step.isFirstKept ? 0 : Math.min(1, sum / 4);
    }

    /** Returns the changes of a step without the sizes of collections, with essential, short and rare ones first. */
    List<Change> notable(Step step) {
        return step.changes.stream()
                .filter(change -> !change.isSize())
                .sorted(Comparator.comparing((Change change) -> !isEssential(step, change))
                        .thenComparingDouble(change -> change.describe().length() / Math.sqrt(rarity(step, change))))
                .toList();
    }

    /** Returns whether a step changes a field other than the counters and clocks that change all the time. */
    boolean makesProgress(Step step) {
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
                    && step.effects.stream().allMatch(effect -> effect.stack().isEmpty());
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
