package dev.gyre.core.checker.kafka;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/** Collects log anomalies, keeping the first few descriptions of each type, and builds the result from them. */
final class KafkaAnomalyCollector {
    /** The descriptions kept per type: enough to show a pattern, where a broken system gives thousands. */
    private static final int DESCRIPTIONS_MAX = 16;

    private final Map<KafkaAnomaly, List<String>> descriptions = new EnumMap<>(KafkaAnomaly.class);
    private final Map<KafkaAnomaly, Integer> counts = new EnumMap<>(KafkaAnomaly.class);

    /** The reason for an unknown verdict. */
    record Doubt(String kind, String sentence) {}

    /** Records an anomaly. {@code text} is a sentence without a full stop. */
    void add(KafkaAnomaly type, String text) {
        counts.merge(type, 1, Integer::sum);
        var texts = descriptions.computeIfAbsent(type, t -> new ArrayList<>());
        if (texts.size() < DESCRIPTIONS_MAX) {
            texts.add(text);
        }
    }

    /**
     * Builds the result.
     *
     * @param allowed the anomalies that do not make the history invalid
     * @param seen statistics to add to the details
     * @param open the reason why the verdict is unknown even without anomalies, if there is one
     */
    CheckResult verdict(Set<KafkaAnomaly> allowed, SequencedMap<String, Object> seen, Optional<Doubt> open) {
        var bad = EnumSet.noneOf(KafkaAnomaly.class);
        bad.addAll(descriptions.keySet());
        bad.removeAll(allowed);
        SequencedMap<String, Object> details = new LinkedHashMap<>();
        details.put("bad-error-types", bad.stream().map(KafkaAnomaly::label).toList());
        details.put(
                "error-types",
                descriptions.keySet().stream().map(KafkaAnomaly::label).toList());
        descriptions.forEach((type, texts) -> {
            SequencedMap<String, Object> errors = new LinkedHashMap<>();
            errors.put("count", counts.getOrDefault(type, 0));
            errors.put("errs", List.copyOf(texts));
            details.put(type.label(), Collections.unmodifiableSequencedMap(errors));
        });
        details.putAll(seen);
        if (!bad.isEmpty()) {
            var worst = bad.iterator().next();
            String text = descriptions.getOrDefault(worst, List.of()).getFirst();
            return CheckResult.invalid(worst.label(), text + " (" + worst.label() + ").", details);
        }
        if (open.isPresent()) {
            return CheckResult.unknown(open.get().kind, open.get().sentence, details);
        }
        String sentence = "Checked " + seen.getOrDefault("acknowledged-count", 0) + " acknowledged messages and "
                + seen.getOrDefault("poll-count", 0) + " polls: each message was polled, in order and at one offset.";
        return new CheckResult(Validity.VALID, sentence, details);
    }
}
