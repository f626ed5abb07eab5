package dev.gyre.stream.control;

import dev.gyre.stream.api.Lag;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The throughput and the lag of one source of a running job. Workers measure them about once a second. The lag covers
 * the partitions that {@linkplain dev.gyre.stream.api.Source.Partition#inputLag report one}, and is absent in each unit in
 * which none does.
 *
 * @param source the name of the source
 * @param partitions the number of partitions that are being read
 * @param unreachablePartitions how many of those {@linkplain dev.gyre.stream.api.ReadStatus#UNREACHABLE cannot be read}
 * @param records the records that the source has emitted since the job's processes started. Records that are replayed
 *     after a failure count again
 * @param recordsPerSecond the rate between the last two measurements
 * @param lagRecords the records that have not been emitted yet, in all partitions together
 * @param lagBytes the bytes that have not been emitted yet, in all partitions together
 * @param lagMillis how far the slowest partition is behind its newest record, in milliseconds
 */
public record SourceStatus(
        String source,
        int partitions,
        int unreachablePartitions,
        long records,
        double recordsPerSecond,
        Optional<Long> lagRecords,
        Optional<Long> lagBytes,
        Optional<Long> lagMillis) {
    /** Returns a status whose lag is given in one value. */
    public static SourceStatus of(
            String source, int partitions, int unreachablePartitions, long records, double recordsPerSecond, Lag lag) {
        return new SourceStatus(
                source,
                partitions,
                unreachablePartitions,
                records,
                recordsPerSecond,
                lag.records().stream().boxed().findAny(),
                lag.bytes().stream().boxed().findAny(),
                lag.time().map(Duration::toMillis));
    }

    /** Returns the lag in all known units. */
    public Lag lag() {
        return new Lag(unboxed(lagRecords), unboxed(lagBytes), lagMillis.map(Duration::ofMillis));
    }

    private static OptionalLong unboxed(Optional<Long> value) {
        return value.map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    /** Returns the status of the source at two workers together. */
    public SourceStatus plus(SourceStatus other) {
        return of(
                source,
                partitions + other.partitions,
                unreachablePartitions + other.unreachablePartitions,
                records + other.records,
                recordsPerSecond + other.recordsPerSecond,
                lag().plus(other.lag()));
    }

    /** Returns one line for people. Its layout may change between releases. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s: %d records, %.0f per second, lag %s, partitions %d%s",
                source,
                records,
                recordsPerSecond,
                lag(),
                partitions,
                unreachablePartitions == 0 ? "" : " (" + unreachablePartitions + " unreachable)");
    }
}
