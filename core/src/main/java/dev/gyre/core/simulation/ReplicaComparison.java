package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.json.StateImage;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Compares the states that the replicas of one run report for the same index of their log. The first replica to reach
 * an index provides the expected state. This class is not thread-safe.
 *
 * @hidden
 */
@Internal
public final class ReplicaComparison {
    /**
     * The number of values of a state that are copied per entry, on average. A smaller state is compared after every
     * entry and a larger one at intervals, which keeps time and memory linear in the length of the log. A difference
     * usually lasts until the next comparison.
     */
    private static final int VALUES_PER_ENTRY = 64;

    private final Optional<Transcript> transcript;
    private final boolean transcribesEveryState;
    private final Map<String, Group> groups = new TreeMap<>();
    private final Map<String, Object> shared = new TreeMap<>();

    private record Sample(String node, StateImage state) {}

    private static final class Group {
        /** The indices that were reported; a sample is present for those that are compared. */
        final NavigableMap<Long, Optional<Sample>> samples = new TreeMap<>();

        long nextSampledIndex;
    }

    /** Creates a comparison that has seen no state. */
    public ReplicaComparison() {
        this(Optional.empty(), false);
    }

    /** @param transcribesEveryState whether to digest even the states that are too large to compare after each entry */
    ReplicaComparison(Optional<Transcript> transcript, boolean transcribesEveryState) {
        this.transcript = transcript;
        this.transcribesEveryState = transcribesEveryState;
    }

    /**
     * Returns the description of a difference from the state that another replica had at this index, if there is one.
     */
    Optional<String> applied(String node, String group, long index, Object state) {
        var known = groups.computeIfAbsent(group, name -> new Group());
        var sample = known.samples.get(index);
        if (transcribesEveryState || (sample == null && index >= known.nextSampledIndex)) {
            transcript.ifPresent(it -> it.state(node + " has at index " + index + " of " + group
                    + " a state with the digest " + Long.toHexString(StateImage.digestOf(state))));
        }
        if (sample != null) {
            return sample.flatMap(expected -> difference(expected, node, group, index, state))
                    .map(text -> text + ". A state machine must not depend on a clock, on random numbers or on the"
                            + " node that it runs on; if this one does not, the replicas applied different entries");
        }
        if (index < known.nextSampledIndex) {
            known.samples.put(index, Optional.empty());
        } else {
            var image = StateImage.of(state);
            known.samples.put(index, Optional.of(new Sample(node, image)));
            known.nextSampledIndex = index + 1 + image.size() / VALUES_PER_ENTRY;
        }
        return Optional.empty();
    }

    /** Returns the description of a difference from the state that the snapshot was taken of, if there is one. */
    Optional<String> restored(String node, String group, long index, Object state) {
        return Optional.ofNullable(groups.get(group))
                .map(known -> known.samples.floorEntry(index))
                .flatMap(Map.Entry::getValue)
                .flatMap(expected -> difference(expected, node, group, index, state))
                .map(text -> text + ". The state of " + node + " was just restored from a snapshot");
    }

    /** See {@link dev.gyre.core.SimulationHooks#comparison}. */
    <T> T shared(Class<T> type, boolean isOfNewerVersion, Supplier<T> factory) {
        return type.cast(shared.computeIfAbsent(type.getName() + " " + isOfNewerVersion, absent -> factory.get()));
    }

    private static Optional<String> difference(Sample expected, String node, String group, long index, Object state) {
        return expected.state
                .difference(StateImage.of(state))
                .map(difference -> "replicas of " + group + " differ at index " + index + ", on " + expected.node
                        + " and " + node + ": " + difference);
    }
}
