package dev.gyre.stream.metrics;

import java.util.Optional;

/**
 * The measurements of one partition of a source that is being read. The lag is absent in each unit in which the
 * partition does not {@linkplain dev.gyre.stream.api.Source.Partition#inputLag report} it.
 *
 * @param source the name of the source
 * @param partition the name of the partition
 * @param records the records that it has emitted since its current worker opened it
 * @param recordsPerSecond the rate between the last two measurements
 * @param lagRecords the records that have not been emitted yet
 * @param lagBytes the bytes that have not been emitted yet
 * @param lagMillis how far the last record emitted is behind the newest, in milliseconds
 * @param watermarkNanos its watermark in nanoseconds since the epoch; empty if it has had no record, or if the source's
 *     stage assigns no timestamps
 */
public record PartitionMetrics(
        String source,
        String partition,
        long records,
        double recordsPerSecond,
        Optional<Long> lagRecords,
        Optional<Long> lagBytes,
        Optional<Long> lagMillis,
        Optional<Long> watermarkNanos) {}
