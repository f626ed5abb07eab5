package dev.gyre.core.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.codec.Json;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Compares the states that the replicas of one run report for the same index of their log. The first replica to reach
 * an index provides the expected state. For one thread.
 */
public final class ReplicaComparison {
    /**
     * Every index below this one is compared, and ever fewer above it. States tend to grow with the log, so comparing all
     * would take quadratic time, and a difference usually lasts until the next comparison.
     */
    private static final int DENSE_INDICES = 128;

    private final Consumer<Supplier<String>> transcript;
    private final Map<String, Group> groups = new TreeMap<>();

    private record Sample(String node, JsonNode state) {}

    private static final class Group {
        /** The indices that were reported; a sample is present for those that are compared. */
        final NavigableMap<Long, Optional<Sample>> samples = new TreeMap<>();

        long nextSampledIndex;
    }

    /** Creates a comparison that has seen no state. */
    public ReplicaComparison() {
        this(line -> {});
    }

    /** @param transcript receives a line for each state, which it computes only if it needs it */
    ReplicaComparison(Consumer<Supplier<String>> transcript) {
        this.transcript = transcript;
    }

    /** Returns the description of a difference from the state that another replica had at this index, if there is one. */
    Optional<String> applied(String node, String group, long index, Object state) {
        transcript.accept(() -> node + " has at index " + index + " of " + group + " the state " + image(state));
        var known = groups.computeIfAbsent(group, name -> new Group());
        var sample = known.samples.get(index);
        if (sample != null) {
            return sample.flatMap(expected -> difference(expected, node, group, index, state));
        }
        boolean isSampled = index >= known.nextSampledIndex;
        known.samples.put(index, isSampled ? Optional.of(new Sample(node, image(state))) : Optional.empty());
        if (isSampled) {
            known.nextSampledIndex = index + 1 + index / DENSE_INDICES;
        }
        return Optional.empty();
    }

    /** Returns the description of a difference from the state that the snapshot was taken of, if there is one. */
    Optional<String> restored(String node, String group, long index, Object state) {
        return Optional.ofNullable(groups.get(group))
                .map(known -> known.samples.floorEntry(index))
                .flatMap(Map.Entry::getValue)
                .flatMap(expected -> difference(expected, node + ", restored from a snapshot,", group, index, state));
    }

    private static JsonNode image(Object state) {
        return Json.MAPPER.valueToTree(state);
    }

    private static Optional<String> difference(Sample expected, String node, String group, long index, Object state) {
        var actual = image(state);
        return actual.equals(expected.state)
                ? Optional.empty()
                : Optional.of("replicas of " + group + " differ at index " + index + ": " + expected.node + " had "
                        + expected.state + ", and " + node + " has " + actual);
    }
}
