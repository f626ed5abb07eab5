package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;

/**
 * Picks the steps that explain the failure of a system of roles, by following the verdict through its {@link Story}.
 *
 * <p>Relevance starts at the symptoms, at the steps that have the {@link Clues}, and at the last changes of the nodes that the
 * failed check has read or names. It spreads along the links of the story, forwards as well as backwards, and fades with each.
 * A step gains if something went wrong in it or if few steps are like it, and loses with each step of its shape that has been
 * picked. So the report shows every path through the code that the verdict's values took, each with its most relevant example,
 * before it shows one twice. The faults always have room.
 */
final class Trail {
    static final int STEPS_MAX = 30;

    /** A shrunk run seldom has more. Of further faults, those are shown that are closest to the other picks. */
    private static final int FAULTS_MAX = 8;

    /** The relevance of the last change of a field on a node that the check has read. */
    private static final double CHECKED = 0.3;

    /** The merit of a step whose shape is unique. */
    private static final double RARE = 0.25;

    /** The merit of a step at the time of the most relevant one. It mostly decides between examples of one shape. */
    private static final double NEAR = 0.1;

    /** The factor for a step that has a remark or a failed request. */
    private static final double TROUBLE = 1.5;

    /** The factor for a step that does nothing with its event. */
    private static final double PASSIVE = 0.4;

    /** The minimum weight of clues at which steps of the same shape are distinguished by their values. */
    private static final double IMPORTANT = 0.6;

    /** How much a better step of the same shape counts against a step if their values differ. Otherwise it counts 1. */
    private static final double OTHER_DEED = 0.3;

    /** The merit below which a step would only distract. */
    private static final double MERIT_MIN = 0.12;

    private static final double SECOND_NANOS = 1e9;
    private static final Comparator<Story.Link> STRONGEST_FIRST = Comparator.comparingDouble(link -> -link.strength());

    private final Story story;
    private final Symptoms symptoms;
    private final Clues clues;
    private final Remarks remarks;
    private final Map<Step, Double> relevance = new LinkedHashMap<>();

    /** Finds the relevance of each step, given the nodes whose state the failed check has read. */
    Trail(Story story, Symptoms symptoms, Clues clues, Remarks remarks, Set<String> checkedNodes) {
        this.story = story;
        this.symptoms = symptoms;
        this.clues = clues;
        this.remarks = remarks;
        var sources = new PriorityQueue<>(STRONGEST_FIRST);
        var lastChanges = new TreeMap<String, Step>();
        // The last changes of a node that serves everyone are a poor guess if the operation's own values can be
        // followed.
        boolean hasValues = symptoms.isExact()
                && story.steps().stream()
                        .anyMatch(step -> !symptoms.steps().contains(step) && clues.weightOf(step) >= IMPORTANT);
        for (var step : story.steps()) {
            sources.add(new Story.Link(step, symptoms.steps().contains(step) ? 1 : clues.weightOf(step)));
            if ((checkedNodes.contains(step.node) && !hasValues) || clues.names(step.node)) {
                story.changesOf(step).forEach(change -> lastChanges.put(step.node + " " + change.field(), step));
            }
        }
        lastChanges.values().forEach(step -> sources.add(new Story.Link(step, clues.names(step.node) ? 1 : CHECKED)));
        for (var next = sources.poll(); next != null; next = sources.poll()) {
            if (relevance.putIfAbsent(next.to(), next.strength()) == null) {
                for (var link : story.linksOf(next.to())) {
                    sources.add(new Story.Link(link.to(), next.strength() * link.strength()));
                }
            }
        }
    }

    /** Returns the key steps, the most important first. */
    List<KeySteps.Pick> picks() {
        int faults = Math.min(FAULTS_MAX, story.faults.size());
        var picked = new LinkedHashSet<Step>();
        symptoms.steps().reversed().stream().limit(STEPS_MAX / 2).forEach(picked::add);
        int marked = picked.size();

        for (var candidate : candidates()) {
            if (picked.size() + faults < STEPS_MAX && candidate.strength() >= MERIT_MIN) {
                picked.add(candidate.to());
            }
        }

        var steps = new ArrayList<>(picked);
        steps.addAll(
                marked,
                story.faults.stream()
                        .filter(fault -> !picked.contains(fault))
                        .sorted(Comparator.comparingDouble(fault -> -closeness(fault, picked)))
                        .limit(faults)
                        .toList());
        return steps.stream()
                .map(step -> new KeySteps.Pick(step, remarks.mostTelling(step)))
                .toList();
    }

    /** Returns the steps with their merits, the highest first. A step's merit is less for each better one of its shape. */
    private List<Story.Link> candidates() {
        var shapes = new LinkedHashMap<Set<String>, List<Step>>();
        for (var step : List.copyOf(story.steps()).reversed()) {
            shapes.computeIfAbsent(story.shapeOf(step, clues), absent -> new ArrayList<>())
                    .add(step);
        }
        var anchor = symptoms.steps().isEmpty()
                ? relevance.keySet().stream().findFirst().orElse(symptoms.end())
                : symptoms.steps().getLast();
        var candidates = new ArrayList<Story.Link>();
        for (var alike : shapes.values()) {
            var examples = alike.stream()
                    .map(step -> new Story.Link(step, merit(step, alike.size(), anchor.atNanos)))
                    .sorted(STRONGEST_FIRST)
                    .toList();
            var deeds = new TreeMap<String, Integer>();
            for (var example : examples) {
                var step = example.to();
                boolean isFirst = deeds.isEmpty();
                int repetitions = deeds.merge(deedOf(step), 1, Integer::sum) - 1;
                double factor = relevanceOf(step) / (1 + repetitions + (deeds.size() - 1) * OTHER_DEED);
                candidates.add(new Story.Link(step, example.strength() * (isFirst ? 1 : factor)));
            }
        }
        candidates.sort(STRONGEST_FIRST);
        return candidates;
    }

    /** Returns what a step does with the verdict's values, or the empty string if it has none of the important ones. */
    private String deedOf(Step step) {
        return clues.weightOf(step) < IMPORTANT
                ? ""
                : story.textsOf(step)
                        .max(Comparator.comparingDouble(clues::weightOf))
                        .orElse("");
    }

    private double relevanceOf(Step step) {
        return relevance.getOrDefault(step, 0.0);
    }

    private double merit(Step step, int alike, long anchorNanos) {
        double merit = relevanceOf(step)
                + (step.callbacks().size() > 1 ? 0 : RARE / alike)
                + NEAR / (1 + Math.abs(step.atNanos - anchorNanos) / SECOND_NANOS);
        if (clues.names(step.node)) {
            merit += RARE;
        }
        if (step.hasFailedRequest || remarks.hasAny(step)) {
            return merit * TROUBLE;
        }
        if (step.defers()
                && story.linksOf(step).stream()
                        .anyMatch(link -> step.equals(link.to().receiver()))) {
            return 0; // the step of its timer shows its message
        }
        return story.acts(step) ? merit : merit * PASSIVE;
    }

    /** Returns the relevance of the steps that follow a fault, each less the later it comes. */
    private double closeness(Step fault, Set<Step> picked) {
        return picked.stream()
                .filter(step -> step.number > fault.number)
                .mapToDouble(step -> relevanceOf(step) / (1 + (step.atNanos - fault.atNanos) / SECOND_NANOS))
                .sum();
    }
}
