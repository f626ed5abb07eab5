package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds pairs of steps that contradict each other about an entry of a collection. */
final class Conflicts {
    /** Matches entries about nodes, such as votes or the progress of peers, which differ by design. */
    private static final Pattern NODE = Pattern.compile("\\[n\\d+]|=\"n\\d+\"$");

    private Conflicts() {}

    /** A change that the {@code later} step has made against the {@code earlier} one. */
    record Conflict(Step earlier, Step later, Change change) {}

    /** Returns where two nodes took an entry from one value to different ones, in a field on which they mostly agree. */
    static List<Conflict> forks(List<Step> steps, Habits habits) {
        var successors = new LinkedHashMap<String, Map<String, Step>>();
        var agreement = new TreeMap<String, Integer>();
        var held = new LinkedHashSet<List<String>>();
        var forks = new ArrayList<Conflict>();
        for (var step : steps) {
            for (var change : entries(step, habits)) {
                if (change.after() == null) {
                    continue;
                }
                held.add(List.of(step.node, change.path(), change.after()));
                var known = successors.computeIfAbsent(
                        change.path() + " " + change.before(), absent -> new LinkedHashMap<>());
                var same = known.putIfAbsent(change.after(), step);
                var first = known.values().iterator().next();
                if (same != null && !same.node.equals(step.node)) {
                    agreement.merge(change.field(), 1, Integer::sum);
                } else if (same == null && !first.node.equals(step.node)) {
                    agreement.merge(change.field(), -1, Integer::sum);
                    forks.add(new Conflict(first, step, change));
                }
            }
        }
        forks.removeIf(fork -> agreement.getOrDefault(fork.change.field(), 0) <= 0 || isSkip(fork, held));
        return forks;
    }

    /** Returns whether one node has merely skipped a value, as when it applies several updates in one step. */
    private static boolean isSkip(Conflict fork, Set<List<String>> held) {
        var path = fork.change.path();
        return fork.change.before() != null
                && Stream.of(fork.earlier, fork.later)
                        .flatMap(step -> step.changes.stream())
                        .filter(change -> change.path().equals(path))
                        .map(change -> String.valueOf(change.after()))
                        .anyMatch(value -> held.contains(List.of(fork.earlier.node, path, value))
                                && held.contains(List.of(fork.later.node, path, value)));
    }

    /**
     * Returns where an entry that was stored for a client's request is removed or replaced, on disk too, by a step that
     * does not follow from that request. Fields in which that is usual are left out, unless the request is blamed.
     */
    static List<Conflict> reversals(List<Step> steps, Habits habits, Symptoms symptoms) {
        var origins = new IdentityHashMap<Step, Step>();
        var writers = new LinkedHashMap<String, Step>();
        var survivors = new TreeMap<String, Integer>();
        var reversals = new ArrayList<Conflict>();
        for (var step : steps) {
            origins.put(step, step.kind == Step.Kind.TIMER ? step : origins.getOrDefault(step.trigger, step));
            for (var change : entries(step, habits)) {
                var writer = writers.put(step.node + " " + change.path(), step);
                if (change.before() == null) {
                    survivors.merge(change.field(), 1, Integer::sum);
                } else if (writer != null && writer.has(Effect.Kind.WRITE) && step.has(Effect.Kind.WRITE)) {
                    var request = origins.getOrDefault(writer, writer);
                    if (request.involvesClient() && !request.equals(origins.get(step))) {
                        survivors.merge(change.field(), -2, Integer::sum);
                        reversals.add(new Conflict(writer, step, change));
                    }
                }
            }
        }
        reversals.removeIf(found -> survivors.getOrDefault(found.change.field(), 0) < 0
                && !symptoms.steps().contains(origins.getOrDefault(found.earlier, found.earlier)));
        return reversals;
    }

    private static List<Change> entries(Step step, Habits habits) {
        return habits.essential(step).stream()
                .filter(change -> !step.isStart()
                        && change.isOfEntry()
                        && !NODE.matcher(change.path() + '=' + change.after()).find())
                .toList();
    }
}
