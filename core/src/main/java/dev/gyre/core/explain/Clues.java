package dev.gyre.core.explain;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values of a verdict and of its operations, such as ids, keys and amounts, each with a weight. The step that
 * has the best of them weighs 1, unless they are all weak.
 *
 * <p>A value weighs more the fewer steps have it. It counts both alone and with the name of its field, as in {@code id=9},
 * because a small number alone is mostly a coincidence. A verdict that lists whole collections mentions most values equally
 * often, and is then about the others: those that are missing, extra or duplicated.
 */
final class Clues {
    static final Clues NONE = new Clues();

    /** Matches a word, with the name of its field and an opening quote if it has them. */
    private static final Pattern WORD = Pattern.compile("(?:(\\w++)(?:: |=))?(\")?(\\w++)(?!: |=)");

    /** Matches the times of a verdict and its references to operations. */
    private static final Pattern REFERENCE = Pattern.compile("(operation|process) \\d+|\\d+(\\.\\d+)? m?s\\b");

    private static final Pattern LONG_SUFFIX = Pattern.compile("(?<=\\b\\d{1,19})L\\b");
    private static final Pattern SMALL_NUMBER = Pattern.compile("\\d{1,2}");

    /** The factor for a small number without a name, and for a value that a verdict only lists among others. */
    private static final double WEAK = 0.25;

    /** The number of equally frequent values from which a verdict is taken to list a collection. */
    private static final int LISTED_MIN = 5;

    /** The number of steps that a request takes through a few roles. A value that no more steps have is fully specific. */
    private static final double SPECIFIC_STEPS = 10;

    private final Map<String, Double> weights = new TreeMap<>();
    private final Map<Step, Double> steps = new LinkedHashMap<>();
    private final Set<String> nodes = new TreeSet<>();

    private Clues() {}

    static Clues of(String verdict, Symptoms symptoms, Story story) {
        var valuesByStep = new LinkedHashMap<Step, Set<String>>();
        var stepCounts = new TreeMap<String, Integer>();
        for (var step : story.steps()) {
            var values = story.textsOf(step)
                    .flatMap(text -> values(text, /* quotesStrings= */ true))
                    .collect(Collectors.toCollection(TreeSet::new));
            values.forEach(value -> stepCounts.merge(value, 1, Integer::sum));
            valuesByStep.put(step, values);
        }
        var text =
                LONG_SUFFIX.matcher(REFERENCE.matcher(verdict).replaceAll("")).replaceAll("");
        var mentions = new TreeMap<String, Integer>();
        values(text, /* quotesStrings= */ false).forEach(value -> mentions.merge(value, 1, Integer::sum));
        var clues = new Clues();
        story.steps().stream()
                .map(step -> step.node)
                .filter(mentions::containsKey)
                .forEach(clues.nodes::add);
        mentions.keySet().retainAll(stepCounts.keySet());
        int usual = usualCount(mentions);
        mentions.forEach((value, count) -> clues.weights.put(value, count == usual ? WEAK : 1));
        symptoms.messages().stream()
                .flatMap(message -> values(message.body, /* quotesStrings= */ true))
                .forEach(value -> clues.weights.put(value, 1.0));
        clues.weights.replaceAll((value, weight) -> weight
                * (SMALL_NUMBER.matcher(value).matches() ? WEAK : 1)
                * Math.min(1, SPECIFIC_STEPS / stepCounts.getOrDefault(value, 1)));
        double best = valuesByStep.values().stream()
                .mapToDouble(values -> clues.weightOf(values.stream()))
                .max()
                .orElse(0);
        clues.weights.replaceAll((value, weight) -> weight / Math.max(best, WEAK));
        valuesByStep.forEach((step, values) -> clues.steps.put(step, clues.weightOf(values.stream())));
        return clues;
    }

    /** Returns how often a verdict mentions the values that it merely lists, or 0 if it lists none. */
    private static int usualCount(Map<String, Integer> mentions) {
        var counts = List.copyOf(mentions.values());
        int usual = 0;
        int most = LISTED_MIN - 1;
        for (int count : new TreeSet<>(counts)) {
            int frequency = Collections.frequency(counts, count);
            if (frequency > most) {
                usual = count;
                most = frequency;
            }
        }
        return usual;
    }

    /**
     * Returns the values in a text.
     *
     * @param quotesStrings whether the text has its strings in quotes, so that its other words are names
     */
    private static Stream<String> values(String text, boolean quotesStrings) {
        return WORD.matcher(text)
                .results()
                .filter(word -> !quotesStrings
                        || word.group(2) != null
                        || word.group(3).chars().anyMatch(Character::isDigit))
                .flatMap(word -> word.group(1) == null
                        ? Stream.of(word.group(3))
                        : Stream.of(word.group(3), word.group(1) + "=" + word.group(3)));
    }

    /** Returns whether the verdict names a node. */
    boolean names(String node) {
        return nodes.contains(node);
    }

    double weightOf(Step step) {
        return steps.getOrDefault(step, 0.0);
    }

    double weightOf(String text) {
        return weights.isEmpty() ? 0 : weightOf(values(text, /* quotesStrings= */ true));
    }

    /** Returns the weight of the best value, and a little for the others, so that a long list gains nothing by its length. */
    private double weightOf(Stream<String> values) {
        var all = values.distinct()
                .mapToDouble(value -> weights.getOrDefault(value, 0.0))
                .summaryStatistics();
        double best = Math.max(0, all.getMax());
        return best * (1 - WEAK) + WEAK * Math.min(best, all.getSum() - best);
    }
}
