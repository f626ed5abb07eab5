package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.replicated.Growth;
import dev.gyre.raft.replicated.ReplicaFlags;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;

/**
 * Keeps the state from outgrowing the heap.
 *
 * <p>The quota is checked before a request is proposed, and never when it is applied. Replicas with different quotas, or
 * with none, therefore cannot diverge. In exchange the quota is soft: requests that are already in the log are applied.
 *
 * <p>Measuring the state takes time in proportion to its size. It is measured again only when enough commands have been
 * applied to fill the remaining room, so a state that is far below its quota is hardly ever measured. A command can add
 * more to the heap than its own bytes, so the commands are expected to enlarge the state as much as their predecessors did.
 *
 * <p>The methods that may measure the state are called by tasks of the {@link StateExecutor}. The others are
 * thread-safe.
 */
public final class StateQuota {
    /** Near the quota, measurements are this share of the quota apart. It is also how far the quota can be exceeded. */
    private static final int MIN_INTERVAL_SHARE = 8;

    /** The estimated heap that a command adds beyond its own bytes: {@link StateSize} for one key and one value. */
    private static final int COMMAND_OVERHEAD_BYTES = 112;

    /** A byte of text takes two on the heap if its string has a character outside Latin-1. */
    private static final int MIN_GROWTH_PER_BYTE = 2;

    /** A short command can add much, for example if it copies a value, so the first measurement is early. */
    private static final int INITIAL_GROWTH_PER_BYTE = 512;

    /** One measurement lowers the expected growth by at most this factor, because a short interval proves little. */
    private static final int GROWTH_DECAY = 4;

    /** Measurements that clients cause are limited to about this share of the node's time. */
    private static final int TIME_SHARE = 10;

    /** A state of this size is measured within a few milliseconds. */
    private static final long SMALL_BYTES = 1 << 20;

    /** A point in the history of the state. */
    record Mark(long measurements, long appliedBytes) {}

    private final long limitBytes;
    private final Callable<Long> meter;
    private final LongSupplier clockNanos;

    /** For types of {@link Growth#UNKNOWN} requests, whether one made the state larger while it exceeded the quota. */
    private final Map<Class<?>, Boolean> hasGrown = new LinkedHashMap<>();

    private volatile long sizeBytes;
    private long measurements;

    /** The bytes of the commands that were applied since the last measurement; 0 if {@link #sizeBytes} is exact. */
    private long appliedBytes = 1;

    /** The bytes that each byte of a command is expected to add to the state. */
    private long growthPerByte = INITIAL_GROWTH_PER_BYTE;

    private long restUntilNanos;
    private long lastMeasuringNanos;

    /** Why the last measurement has failed. */
    private volatile Optional<Problem> defect = Optional.empty();

    /**
     * Creates the quota of one replica.
     *
     * @param limitBytes the quota, or {@link Long#MAX_VALUE} for none
     * @param meter measures the current state
     */
    public StateQuota(long limitBytes, Callable<Long> meter, LongSupplier clockNanos) {
        this.limitBytes = limitBytes;
        this.meter = meter;
        this.clockNanos = clockNanos;
        this.restUntilNanos = clockNanos.getAsLong();
    }

    Optional<Long> limitBytes() {
        return limitBytes == Long.MAX_VALUE ? Optional.empty() : Optional.of(limitBytes);
    }

    /** Returns whether a state of this size may be restored. A backup of a full store exceeds the quota somewhat. */
    boolean allowsRestoring(long bytes) {
        return bytes - limitBytes <= limitBytes / 2;
    }

    public boolean isExceeded() {
        return sizeBytes > limitBytes;
    }

    /**
     * Checks a request before it is proposed, while the quota {@linkplain #isExceeded is exceeded}.
     *
     * @throws RpcError if the request must not be proposed
     */
    public void admit(Object request, Growth growth) {
        if (growth == Growth.NONE || (growth == Growth.UNKNOWN && !hasGrown.getOrDefault(request.getClass(), false))) {
            return;
        }
        if (appliedBytes > 0) {
            if (isResting()) {
                throw new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        RaftProblem.STATE_QUOTA_EXCEEDED.problem(
                                "the state exceeded its quota, and will be measured again shortly: retry"));
            }
            measure();
        }
        if (isExceeded()) {
            throw new RpcError(ErrorCode.ABORT, explanation());
        }
    }

    /**
     * Returns whether the effect of the request that is about to be applied has to be measured. Call this only while the
     * quota {@linkplain #isExceeded is exceeded}, and follow it with {@link #endTrial} if it returns true.
     */
    public boolean beginTrial(Object request, Growth growth) {
        if (growth != Growth.UNKNOWN || hasGrown.containsKey(request.getClass())) {
            return false;
        }
        if (appliedBytes > 0) {
            measure();
        }
        return isExceeded();
    }

    public void endTrial(Object request) {
        long before = sizeBytes;
        measure();
        if (isExceeded()) {
            hasGrown.put(request.getClass(), sizeBytes > before);
        }
    }

    /** Accounts for commands that have been applied. */
    public void applied(int commands, long bytes) {
        appliedBytes += bytes + (long) commands * COMMAND_OVERHEAD_BYTES;
    }

    /** Returns whether the commands since the last measurement may have filled the remaining room. */
    boolean isMeasurementDue() {
        return appliedBytes > Math.max(limitBytes - sizeBytes, limitBytes / MIN_INTERVAL_SHARE) / growthPerByte;
    }

    /** Measures the state, if that is still due. */
    void measureIfDue() {
        if (isMeasurementDue()) {
            long before = sizeBytes;
            long commandBytes = appliedBytes;
            measure();
            long observed = Math.ceilDiv(sizeBytes - before, commandBytes);
            growthPerByte = Math.max(observed, Math.max(growthPerByte / GROWTH_DECAY, MIN_GROWTH_PER_BYTE));
            if (sizeBytes > before) {
                // A type that did not grow the state in its trial may have done so since.
                hasGrown.values().removeIf(grew -> !grew);
            }
        }
    }

    /** Records the size of the current state, which the caller has had to encode or decode anyway. */
    void measured(long bytes) {
        sizeBytes = bytes;
        defect = Optional.empty();
        measurements++;
        appliedBytes = 0;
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

    /** Returns what needs an operator's attention. */
    Optional<Problem> problem() {
        return isExceeded() ? Optional.of(explanation()) : defect;
    }

    private Problem explanation() {
        return RaftProblem.STATE_QUOTA_EXCEEDED.problem(
                "the state takes " + sizeBytes + " bytes, which exceeds the quota of " + limitBytes
                        + " bytes, so requests that add to it are refused. Delete data, or restart the nodes with a larger "
                        + ReplicaFlags.STATE_QUOTA + " and heap");
    }

    private boolean isResting() {
        return sizeBytes >= SMALL_BYTES && clockNanos.getAsLong() - restUntilNanos < 0;
    }

    /** Measures the state. A failure must not stop the node, and the next snapshot reports the same defect. */
    void measure() {
        long startNanos = clockNanos.getAsLong();
        var result = Attempt.of(meter);
        measured(result.failure().isPresent() ? 0 : result.get());
        defect = result.failure()
                .map(failure -> RaftProblem.STATE_NOT_MEASURABLE.problem(
                        "the state cannot be measured, so its quota is not enforced: " + Attempt.describe(failure)));

        long endNanos = clockNanos.getAsLong();
        long measuringNanos = endNanos - startNanos;
        // One long measurement may be due to a pause of the process, which the rest must not multiply.
        restUntilNanos = endNanos + (TIME_SHARE - 1) * Math.min(measuringNanos, lastMeasuringNanos);
        lastMeasuringNanos = measuringNanos;
    }
}
