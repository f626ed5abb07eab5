package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Monitoring;
import dev.gyre.core.RpcError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;

/**
 * Keeps the state from outgrowing the heap.
 *
 * <p>The quota is checked before a request is proposed, and never when it is applied. Replicas with different quotas, or
 * with none, therefore cannot diverge. In exchange the quota is soft: requests that are already in the log are applied.
 *
 * <p>Measuring the state takes time in proportion to its size. It is measured again only when enough commands have been
 * applied to fill the remaining room, so a state that is far below its quota is hardly ever measured.
 */
final class StateQuota {
    /** Near the quota, measurements are this share of the quota apart. It is also how far the quota can be exceeded. */
    private static final int MIN_INTERVAL_SHARE = 8;

    /** The estimated heap that a command adds beyond its own bytes: {@link StateSize} for one key and one value. */
    private static final int COMMAND_OVERHEAD_BYTES = 112;

    /** Measurements that clients cause take at most this share of the node's time. */
    private static final int TIME_SHARE = 10;

    /** A state of this size is measured within a few milliseconds. */
    private static final long SMALL_BYTES = 1 << 20;

    /** A point in the history of the state. */
    record Mark(long measurements, long appliedBytes) {}

    private final long limitBytes;
    private final LongSupplier meter;
    private final LongSupplier clockNanos;
    private final DoubleConsumer sizeGauge;

    /** For types of {@link Growth#UNKNOWN} requests, whether one made the state larger while it exceeded the quota. */
    private final Map<Class<?>, Boolean> hasGrown = new LinkedHashMap<>();

    private long sizeBytes;
    private long measurements;

    /** The bytes of the commands that were applied since the last measurement; 0 if {@link #sizeBytes} is exact. */
    private long appliedBytes = 1;

    private long restUntilNanos;

    /**
     * Creates the quota of one replica.
     *
     * @param limitBytes the quota, or {@link Long#MAX_VALUE} for none
     * @param meter measures the current state
     */
    StateQuota(long limitBytes, LongSupplier meter, LongSupplier clockNanos, Monitoring monitoring, String group) {
        this.limitBytes = limitBytes;
        this.meter = meter;
        this.clockNanos = clockNanos;
        this.restUntilNanos = clockNanos.getAsLong();
        this.sizeGauge = monitoring.gauge(
                "raft_state_bytes", "Estimated heap size of the replicated state when it was last measured.", group);
        limitBytes()
                .ifPresent(limit -> monitoring
                        .gauge("raft_state_quota_bytes", "Size of the state above which it may not grow.", group)
                        .accept((double) limit));
    }

    Optional<Long> limitBytes() {
        return limitBytes == Long.MAX_VALUE ? Optional.empty() : Optional.of(limitBytes);
    }

    /** Returns whether a state of this size may be restored. A backup of a full store exceeds the quota somewhat. */
    boolean allowsRestoring(long bytes) {
        return bytes - limitBytes <= limitBytes / 2;
    }

    boolean isExceeded() {
        return sizeBytes > limitBytes;
    }

    /**
     * Checks a request before it is proposed, while the quota {@linkplain #isExceeded is exceeded}.
     *
     * @throws RpcError if the request must not be proposed
     */
    void admit(Object request, Growth growth) {
        if (growth == Growth.NONE || (growth == Growth.UNKNOWN && !hasGrown.getOrDefault(request.getClass(), false))) {
            return;
        }
        if (appliedBytes > 0) {
            if (isResting()) {
                throw new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        "the state exceeded its quota, and will be measured again shortly: retry");
            }
            measure();
        }
        if (isExceeded()) {
            throw new RpcError(ErrorCode.ABORT, problem());
        }
    }

    /**
     * Returns whether the effect of the request that is about to be applied has to be measured. Call this only while the
     * quota {@linkplain #isExceeded is exceeded}, and follow it with {@link #endTrial} if it returns true.
     */
    boolean beginTrial(Object request, Growth growth) {
        if (growth != Growth.UNKNOWN || hasGrown.containsKey(request.getClass())) {
            return false;
        }
        if (appliedBytes > 0) {
            measure();
        }
        return isExceeded();
    }

    void endTrial(Object request) {
        long before = sizeBytes;
        measure();
        if (isExceeded()) {
            hasGrown.put(request.getClass(), sizeBytes > before);
        }
    }

    /** Accounts for a command that has been applied. */
    void applied(long commandBytes) {
        appliedBytes += commandBytes + COMMAND_OVERHEAD_BYTES;
        if (appliedBytes > Math.max(limitBytes - sizeBytes, limitBytes / MIN_INTERVAL_SHARE)) {
            long before = sizeBytes;
            measure();
            if (sizeBytes > before) {
                // A type that did not grow the state in its trial may have done so since.
                hasGrown.values().removeIf(grew -> !grew);
            }
        }
    }

    /** Records the size of the current state, which the caller has had to encode or decode anyway. */
    void measured(long bytes) {
        sizeBytes = bytes;
        measurements++;
        appliedBytes = 0;
        sizeGauge.accept((double) bytes);
        if (!isExceeded()) {
            hasGrown.clear();
        }
    }

    /** Returns the current point, for {@link #measuredAt}. */
    Mark mark() {
        return new Mark(measurements, appliedBytes);
    }

    /** Records the size that the state had at {@code mark}, unless it has been measured or replaced since. */
    void measuredAt(Mark mark, long bytes) {
        if (mark.measurements() == measurements) {
            long appliedSince = appliedBytes - mark.appliedBytes();
            measured(bytes);
            appliedBytes = appliedSince;
        }
    }

    /** Returns the size of the state for an operator. It is measured first if that is cheap, or if it may be far off. */
    long sizeBytes() {
        boolean isWorthIt = isExceeded() || sizeBytes < SMALL_BYTES || appliedBytes > sizeBytes / 4;
        if (appliedBytes > 0 && isWorthIt && !isResting()) {
            measure();
        }
        return sizeBytes;
    }

    /** Returns the size of the state when it was last measured. */
    long lastSizeBytes() {
        return sizeBytes;
    }

    /** Returns the explanation for clients and operators while the quota is exceeded. */
    String problem() {
        return "the state takes " + sizeBytes + " bytes, which exceeds the quota of " + limitBytes
                + " bytes, so requests that add to it are refused. Delete data, or restart the nodes with a larger "
                + ReplicaFlags.STATE_QUOTA + " and heap";
    }

    private boolean isResting() {
        return sizeBytes >= SMALL_BYTES && clockNanos.getAsLong() - restUntilNanos < 0;
    }

    private void measure() {
        long startNanos = clockNanos.getAsLong();
        measured(meter.getAsLong());
        restUntilNanos = startNanos + TIME_SHARE * (clockNanos.getAsLong() - startNanos);
    }
}
