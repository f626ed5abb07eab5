package dev.gyre.core.explain;

import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Picks the few steps that explain the failure of a single cluster, whose protocol is the suspect. For a system of roles,
 * see {@link Trail}.
 *
 * <p>First comes the outline of the run: the failure, the replies that it contradicts, the last steps whose messages or
 * writes were later undone, the last that undid a write or acted on a duplicate, the last faults and restarts, and
 * each node's first reaction to the last fault. The other steps come from the causal past since the first fault, without heartbeats, and are picked for being unusual.
 * Each thing that a step does in response to its kind of event, such as changing a field or sending from a line, counts
 * 1/n if n steps do it, and nothing once a picked step shows it. So the report covers as many paths through the code as
 * it can, the rarest first, each with its latest example. Earlier steps and repetitions get the room that is left.
 */
final class KeySteps {
    private static final int STEPS_MAX = 20;

    /** The number of faults, of restarts and of unnamed operations in the outline. A shrunk run seldom has more. */
    private static final int OUTLINE_MAX = 4;

    /** The number of nodes whose reaction to the last fault is in the outline. That is a majority of five. */
    private static final int REACTIONS_MAX = 3;

    /** The steps up to the failure, the latest first. */
    private final List<Step> steps;

    private final Habits habits;
    private final Remarks remarks;
    private final Set<Step> picked = new LinkedHashSet<>();

    /** A key step, with a remark that is empty if the step speaks for itself. */
    record Pick(Step step, String why) {}

    private KeySteps(List<Step> upToFailure, Habits habits, Remarks remarks) {
        this.steps = upToFailure.reversed();
        this.habits = habits;
        this.remarks = remarks;
    }

    /** Returns the key steps, the most important first. */
    static List<Pick> of(List<Step> all, Symptoms symptoms, BitSet past, Habits habits, Focus focus, Remarks remarks) {
        var key = new KeySteps(all.subList(0, all.indexOf(symptoms.end()) + 1), habits, remarks);
        key.pickOutline(symptoms, past, focus);
        int firstFault = all.stream()
                .filter(step -> step.kind == Step.Kind.FAULT)
                .mapToInt(step -> step.number)
                .findFirst()
                .orElse(0);
        // The cause is often something that did not arrive, whose step has a remark but is not in the past.
        key.pickUnusual(
                symptoms, step -> key.remarks.hasAny(step) || (past.get(step.number) && step.number > firstFault));
        key.pickUnusual(symptoms, step -> past.get(step.number));
        key.pickLast(STEPS_MAX, step -> past.get(step.number) && step.handlesEvent() && !habits.isRoutine(step));
        return key.picked.stream()
                .limit(STEPS_MAX)
                .map(step -> new Pick(step, key.remarks.mostTelling(step)))
                .toList();
    }

    private void pickOutline(Symptoms symptoms, BitSet past, Focus focus) {
        picked.add(symptoms.end());
        pickLast(1, step -> step.acknowledges() && focus.isChangedBy(step));
        pickLast(STEPS_MAX, symptoms::isDefiniteReply);
        if (!symptoms.isExact()) { // any of the operations may be the one that was lost
            pickLast(1, step -> step.acknowledges() && remarks.has(step, Remarks.Kind.FORGOTTEN));
            pickLast(OUTLINE_MAX, Step::acknowledges);
        }
        pickLast(
                1,
                step -> !step.sent().isEmpty()
                        && (remarks.has(step, Remarks.Kind.UNSYNCED) || remarks.has(step, Remarks.Kind.DUPLICATE)));
        pickLast(
                1,
                step -> !step.sent().isEmpty() && remarks.has(step, Remarks.Kind.FORGOTTEN) && focus.isChangedBy(step));
        pickLast(1, step -> remarks.has(step, Remarks.Kind.UNDOING));
        pickLast(1, step -> step.has(Effect.Kind.WRITE) && remarks.has(step, Remarks.Kind.FORGOTTEN));
        pickLast(OUTLINE_MAX, step -> step.kind == Step.Kind.FAULT);
        pickLast(
                OUTLINE_MAX,
                step -> step.kind == Step.Kind.RESTART
                        && past.get(step.number)
                        && !habits.essential(step).isEmpty());
        pickReactions(past);
    }

    /**
     * Picks, for each node, the first message from a peer that replaces or removes one of its values after the last fault. A
     * shrunk run passes without that fault, so this is where a node begins to act on what it has missed or forgotten, even if
     * the step looks usual. Steps that only add a value mostly count acknowledgements.
     */
    private void pickReactions(BitSet past) {
        int lastFault = steps.stream()
                .filter(step -> step.kind == Step.Kind.FAULT)
                .mapToInt(step -> step.number)
                .findFirst()
                .orElse(Integer.MAX_VALUE);
        var firsts = new LinkedHashMap<String, Step>();
        for (var step : steps.reversed()) {
            if (step.number > lastFault
                    && past.get(step.number)
                    && step.received != null
                    && !step.received.isFromClient()
                    && !habits.isRoutine(step)
                    && habits.essential(step).stream().anyMatch(change -> change.before() != null)) {
                firsts.putIfAbsent(step.node, step);
            }
        }
        firsts.values().stream().limit(REACTIONS_MAX).forEach(picked::add);
    }

    private void pickLast(int count, Predicate<Step> condition) {
        steps.stream().filter(condition).limit(count).forEach(picked::add);
    }

    private void pickUnusual(Symptoms symptoms, Predicate<Step> isCandidate) {
        var candidates = new LinkedHashMap<Step, Set<String>>();
        var counts = new TreeMap<String, Integer>();
        for (var step : steps) {
            if (isCandidate.test(step) && step.handlesEvent() && !habits.isRoutine(step)) {
                var traits = new TreeSet<>(habits.traits(step));
                remarks.traits(step).forEach(trait -> traits.add(habits.event(step) + " " + trait));
                if (symptoms.steps().contains(step)) {
                    traits.add("symptom");
                }
                traits.forEach(trait -> counts.merge(trait, 1, Integer::sum));
                candidates.put(step, traits);
            }
        }
        picked.forEach(step -> show(step, candidates, counts));
        while (picked.size() < STEPS_MAX && !counts.isEmpty()) {
            var best = Collections.max(
                            candidates.entrySet(), Comparator.comparingDouble(each -> rarity(each.getValue(), counts)))
                    .getKey();
            picked.add(best);
            show(best, candidates, counts);
        }
    }

    /** Removes a step from the candidates, and its traits from those that count. */
    private static void show(Step step, Map<Step, Set<String>> candidates, Map<String, Integer> counts) {
        var traits = candidates.remove(step);
        if (traits != null) {
            traits.forEach(counts::remove);
        }
    }

    private static double rarity(Set<String> traits, Map<String, Integer> counts) {
        return traits.stream()
                .filter(counts::containsKey)
                .mapToDouble(trait -> 1.0 / counts.getOrDefault(trait, 1))
                .sum();
    }
}
