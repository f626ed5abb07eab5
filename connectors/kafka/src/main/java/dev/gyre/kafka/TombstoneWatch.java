package dev.gyre.kafka;

import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.OperatorProblem;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;

/**
 * The check of one partition for tombstones that compaction has removed before they were read. Thread-safe.
 *
 * <p>A removed tombstone leaves a gap in the offsets below the <em>horizon</em>, which is the first record that is
 * younger than the topic's {@code delete.retention.ms}. The consumer reports the gaps, and the monitor the horizon, in
 * either order. Overwritten values and transactions leave gaps too, so the finding is a notice and not a failure.
 */
final class TombstoneWatch {
    private static final Logger log = SafeLogger.of(TombstoneWatch.class);

    /** The least time between two updates of the horizon, because a transactional topic has gaps all the time. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final long NO_GAP = Long.MAX_VALUE;

    private final TopicPartition partition;
    private final boolean isResumed;
    private final long openedNanos = System.nanoTime();
    private long horizon = -1;
    private long updatedNanos;

    /** The lowest offset that was skipped since the horizon was last updated. */
    private long gap = NO_GAP;

    private Optional<Problem> finding = Optional.empty();

    TombstoneWatch(TopicPartition partition, Position start) {
        this.partition = partition;
        this.isResumed = start instanceof Position.At at && at.offset() > 0;
    }

    /**
     * Returns whether the job may hold a row whose tombstone has expired. Compaction removes a row before the retention
     * of its tombstone begins, so a new reader is safe for that long.
     */
    boolean isExposed(Duration retention) {
        return isResumed || Duration.ofNanos(System.nanoTime() - openedNanos).compareTo(retention) > 0;
    }

    synchronized boolean needsHorizon() {
        return horizon < 0
                || (gap != NO_GAP && finding.isEmpty() && System.nanoTime() - updatedNanos > INTERVAL.toNanos());
    }

    synchronized void setHorizon(long offset) {
        horizon = offset;
        updatedNanos = System.nanoTime();
        compare();
        gap = NO_GAP;
    }

    /** Notes that the consumer has found no record at an offset. */
    synchronized void skipped(long offset) {
        gap = Math.min(gap, offset);
        compare();
    }

    private void compare() {
        if (gap < horizon && finding.isEmpty()) {
            finding = Optional.of(OperatorProblem.TOMBSTONES_EXPIRED.problem(partition + " has no record at offset "
                    + gap + ", which is older than the topic's delete.retention.ms, so the job may have missed"
                    + " deletions. If it keeps the topic's rows, rebuild that state from the topic's beginning"));
            log.warn("{}", finding.get()); // the notice ends when the partition is closed
        }
    }

    synchronized Optional<Problem> finding() {
        return finding;
    }
}
