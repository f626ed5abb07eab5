package dev.gyre.stream.monitor;

import dev.gyre.stream.monitor.Diagnosis.Failure;
import dev.gyre.stream.monitor.Diagnosis.SlowestPartition;
import dev.gyre.stream.operator.AbstractWatermarkGenerator.Slowest;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.stage.FrequentKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The parts of a {@link Diagnosis} that workers contribute, of one worker or of several together. They travel with the
 * measurements, so their size is bounded.
 *
 * @param failures the exceptions of the last seconds, from which each node keeps its own history
 */
public record Clues(List<Failure> failures, List<FrequentKey> keys, List<SlowestPartition> partitions) {
    static final Clues NONE = new Clues(List.of(), List.of(), List.of());

    private static final int MAX_FAILURES = 3;
    private static final int MAX_KEYS = 10;
    private static final long NANOS_PER_MILLI = 1_000_000;

    static Clues of(List<Failure> failures) {
        return new Clues(failures, List.of(), List.of());
    }

    static Clues sum(Collection<Clues> all) {
        var bySource = new TreeMap<String, SlowestPartition>();
        all.forEach(each -> each.partitions.forEach(one -> bySource.merge(one.source(), one, Clues::slower)));
        return new Clues(
                all.stream()
                        .flatMap(each -> each.failures.stream())
                        .sorted(Comparator.comparingLong(Failure::generation).reversed())
                        .limit(MAX_FAILURES)
                        .toList(),
                all.stream()
                        .flatMap(each -> each.keys.stream())
                        .sorted(Comparator.comparingDouble(FrequentKey::perSecond)
                                .reversed())
                        .limit(MAX_KEYS)
                        .toList(),
                bySource.sequencedValues().stream().toList());
    }

    private static SlowestPartition slower(SlowestPartition one, SlowestPartition other) {
        var least = other.timeMillis().orElse(Long.MIN_VALUE) < one.timeMillis().orElse(Long.MIN_VALUE) ? other : one;
        var newest = Stream.concat(one.newestMillis().stream(), other.newestMillis().stream())
                .max(Comparator.naturalOrder());
        return new SlowestPartition(least.source(), least.partition(), least.timeMillis(), newest, least.quietMillis());
    }

    static SlowestPartition partition(String source, Slowest slowest) {
        return new SlowestPartition(
                source,
                slowest.partition(),
                millis(slowest.time()),
                millis(slowest.highestTime()),
                slowest.quietNanos() / NANOS_PER_MILLI);
    }

    private static Optional<Long> millis(long time) {
        return time == Operator.NO_TIME ? Optional.empty() : Optional.of(Math.floorDiv(time, NANOS_PER_MILLI));
    }
}
