package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.replicated.Growth;
import dev.gyre.raft.replicated.ReplicaFlags;
import dev.gyre.raft.shared.StateBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps the state from outgrowing the heap.
 *
 * <p>The quota is checked before a request is proposed, and never when it is applied. Replicas with different quotas, or
 * with none, therefore cannot diverge. In exchange the quota is soft: requests that are already in the log are applied.
 *
 * <p>It also refuses while the group's share of the node's {@link StateBudget} is full.
 *
 * <p>Measuring a state that does not track its size takes a pass. It is measured again only when enough commands have been
 * applied to fill the remaining room, so a state that is far below its quota is hardly ever measured. A command can add
 * more to the heap than its own bytes, so the commands are expected to enlarge the state as much as their predecessors did.
 *
 * <p>The methods that may measure the state are called by tasks of the {@link StateExecutor}. The others are
 * thread-safe.
 */
public final class StateQuota {
    /** Near the quota, measurements are this share of the quota apart. It is also how far the quota can be exceeded. */
    private static final int MIN_INTERVAL_SHARE = 8;

    /** The estimated heap that a command adds beyond its own bytes: the objects of one key and one value. */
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
    static final long SMALL_BYTES = 1 << 20;

    /** The least growth that is worth a measurement for the budget of the node. */
    private static final long MIN_INTERVAL_BYTES = 16 << 10;

    /** A point in the history of the state. */
    record Mark(long measurements, long appliedBytes, long timeNanos) {}

    private final long limitBytes;
    private final Callable<Long> meter;
    private final LongSupplier clockNanos;

    /** For types of {@link Growth#UNKNOWN} requests, whether one made the state larger while it exceeded the quota. */
    private final Map<Class<?>, Boolean> hasGrown = new LinkedHashMap<>();

    private Optional<State> state = Optional.empty();
    private Optional<StateBudget.Share> share = Optional.empty();
    private volatile long sizeBytes;
    private volatile long timerBytes;
    private volatile long sessionBytes;
    private boolean isTracked;
    private long measurements;

    /** The bytes of the commands that were applied since the last measurement; 0 if {@link #sizeBytes} is exact. */
    private long appliedBytes = 1;

    /** The bytes that each byte of a command is expected to add to the state. */
    private long growthPerByte = INITIAL_GROWTH_PER_BYTE;

    /** The bytes that each byte of a command has added between the last two measurements. */
    private double observedGrowth;

    private long commandBytes;
    private long trialBytes;
    private long restNanos;
    private long lastMeasuringNanos;

    private Supplier<Optional<Problem>> disks = Optional::empty;
    private volatile Optional<Problem> diskRefusal = Optional.empty();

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
    }

    /** Connects this quota, before any other use, to its state and to its share of the node's budget if it has one. */
    void attach(State measured, Optional<StateBudget.Share> ofNode) {
        state = Optional.of(measured);
        share = ofNode;
    }

    /** Makes this quota refuse whatever may grow the state while the supplier returns a lack of disk space. */
    void watchDisks(Supplier<Optional<Problem>> refusal) {
        disks = refusal;
    }

    /** Returns whether requests have to be {@linkplain #admit admitted}. Only the node's thread may call this. */
    public boolean restrictsRequests() {
        var refusal = disks.get();
        diskRefusal = refusal;
        return refusal.isPresent() || isExceeded();
    }

    Optional<Long> limitBytes() {
        return limitBytes == Long.MAX_VALUE ? Optional.empty() : Optional.of(limitBytes);
    }

    /** Returns whether a state of this size may be restored. A backup of a full store exceeds the quota somewhat. */
    boolean allowsRestoring(long bytes) {
        return bytes - limitBytes <= limitBytes / 2;
    }

    /** Returns whether the node's budget has room for a state of this size, in place of the current one. */
    boolean fitsNode(long bytes) {
        return isOnDisk()
                || bytes <= sizeBytes
                || share.isEmpty()
                || share.get().fits(bytes);
    }

    /** Returns whether the state must not grow, because of its own size or of the node's budget. */
    public boolean isExceeded() {
        return lastSizeBytes() > limitBytes || (share.isPresent() && share.get().isFull());
    }

    /** Returns whether a pass over the state takes long enough to be noticed. */
    boolean isLarge() {
        return sizeBytes >= SMALL_BYTES;
    }

    /** Returns whether applying an entry may take a long pass, for a {@linkplain #beginTrial trial}. */
    boolean mayScan() {
        return !isTracked && isLarge() && isExceeded() && !isOnDisk();
    }

    /**
     * Checks a request before it is proposed, while the quota {@linkplain #restrictsRequests restricts requests}.
     *
     * @throws RpcError if the request must not be proposed
     */
    public void admit(Object request, Growth growth) {
        var lackOfSpace = diskRefusal;
        if (lackOfSpace.isPresent() && growth != Growth.NONE) {
            throw new RpcError(ErrorCode.ABORT, lackOfSpace.get());
        }
        if (growth == Growth.NONE || (growth == Growth.UNKNOWN && !hasGrown.getOrDefault(request.getClass(), false))) {
            return;
        }
        if (appliedBytes > 0) {
            if (mayScan()) {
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
        recount();
        trialBytes = lastSizeBytes();
        return isExceeded();
    }

    public void endTrial(Object request) {
        measure();
        if (isExceeded()) {
            hasGrown.put(request.getClass(), lastSizeBytes() > trialBytes);
        }
    }

    /** Accounts for commands that have been applied. */
    public void applied(int commands, long bytes) {
        appliedBytes += bytes + (long) commands * COMMAND_OVERHEAD_BYTES;
        commandBytes += bytes;
    }

    /** Returns the bytes of the commands that have been applied since the last call. */
    long takeCommandBytes() {
        long bytes = commandBytes;
        commandBytes = 0;
        return bytes;
    }

    /** Returns whether the state tracks its size, as one does that freezes in constant time. */
    boolean isTracked() {
        return isTracked;
    }

    /** Returns whether the commands since the last measurement may have filled the remaining room. */
    boolean isMeasurementDue() {
        long roomBytes = Math.max(limitBytes - lastSizeBytes(), limitBytes / MIN_INTERVAL_SHARE);
        if (share.isPresent()) {
            long leastBytes = Math.max(sizeBytes / MIN_INTERVAL_SHARE, MIN_INTERVAL_BYTES);
            roomBytes = Math.min(roomBytes, Math.max(share.get().roomBytes(), leastBytes));
        }
        return appliedBytes > roomBytes / growthPerByte;
    }

    /** Returns whether the state, at its recent rate of growth, has overrun the quota unnoticed. */
    boolean isMeasurementOverdue() {
        return !isExceeded()
                && (long) ((double) appliedBytes * observedGrowth) - limitBytes / MIN_INTERVAL_SHARE
                        > limitBytes - lastSizeBytes();
    }

    /** Returns whether the size is out of date, and is either cheap to learn or keeps requests from being admitted. */
    boolean isRefreshWanted() {
        return appliedBytes > 0 && (isTracked || !isLarge() || isExceeded());
    }

    /** Returns how long to wait before a refresh. */
    long restNanos() {
        return restNanos;
    }

    /** Takes the size from a state that tracks it, and returns whether it does. */
    boolean track() {
        // A failure is left to the pass, which reports it.
        var size = Attempt.of(() -> state.map(State::trackedSize).orElse(OptionalLong.empty()));
        isTracked = size.failure().isEmpty() && size.get().isPresent();
        if (isTracked) {
            measuredAt(mark(), size.get().getAsLong());
        }
        return isTracked;
    }

    /** Reads the sizes of the timers and the sessions. */
    void recount() {
        if (state.isPresent()) {
            timerBytes = state.get().timerBytes();
            sessionBytes = state.get().sessionBytes();
        }
    }

    /** Records the size of the current state, which the caller has had to encode or decode anyway. */
    void measured(long bytes) {
        sizeBytes = bytes;
        recount();
        defect = Optional.empty();
        measurements++;
        appliedBytes = 0;
        if (!isExceeded()) {
            hasGrown.clear();
        }
    }

    /** Returns the current point, for {@link #measuredAt}. */
    Mark mark() {
        return new Mark(measurements, appliedBytes, clockNanos.getAsLong());
    }

    /** Records the size that the state had at {@code mark}, unless it has been measured or replaced since. */
    void measuredAt(Mark mark, long bytes) {
        if (mark.measurements() != measurements) {
            return;
        }
        if (mark.appliedBytes() > 0) {
            observedGrowth = (double) (bytes - sizeBytes) / (double) mark.appliedBytes();
        }
        // A short interval may raise the expectation, but only a full one lowers it.
        long least = isMeasurementDue() ? Math.max(growthPerByte / GROWTH_DECAY, MIN_GROWTH_PER_BYTE) : growthPerByte;
        growthPerByte = Math.max((long) Math.ceil(observedGrowth), least);
        if (bytes > sizeBytes) {
            // A type that did not grow the state in its trial may have done so since.
            hasGrown.values().removeIf(grew -> !grew);
        }
        long appliedSince = appliedBytes - mark.appliedBytes();
        measured(bytes);
        appliedBytes = appliedSince;

        // One long measurement may be due to a pause of the process, which the rest must not multiply.
        long measuringNanos = clockNanos.getAsLong() - mark.timeNanos();
        restNanos = (TIME_SHARE - 1) * Math.min(measuringNanos, lastMeasuringNanos);
        lastMeasuringNanos = measuringNanos;
    }

    /** Returns the size of the state when it was last measured, and of its timers. */
    long lastSizeBytes() {
        return sizeBytes + timerBytes;
    }

    /** Returns the size that counts in the node's budget. */
    long heapBytes() {
        return (isOnDisk() ? 0 : sizeBytes) + timerBytes + sessionBytes;
    }

    private boolean isOnDisk() {
        return state.orElse(null) instanceof State.OnDisk;
    }

    /** Returns what needs an operator's attention. */
    Optional<Problem> problem() {
        return isExceeded() ? Optional.of(explanation()) : defect;
    }

    private Problem explanation() {
        if (lastSizeBytes() <= limitBytes) {
            return RaftProblem.NODE_MEMORY_FULL.problem(
                    "the states, sessions and timers of this node's groups fill their share of the heap, and this group takes "
                            + heapBytes() + " bytes, so requests that add to it are refused."
                            + " Delete data or groups, or restart the nodes with a larger heap");
        }
        return RaftProblem.STATE_QUOTA_EXCEEDED.problem(
                "the state takes " + lastSizeBytes() + " bytes, which exceeds the quota of " + limitBytes
                        + " bytes, so requests that add to it are refused. Delete data, or restart the nodes with a larger "
                        + ReplicaFlags.STATE_QUOTA + " and heap");
    }

    /** Measures the state. A failure must not stop the node, and the next snapshot reports the same defect. */
    void measure() {
        var result = Attempt.of(meter);
        result.failure()
                .ifPresentOrElse(failure -> notMeasurable(Attempt.describe(failure)), () -> measured(result.get()));
    }

    /** Records that a measurement has failed. The last size is kept, unless it would block the command that repairs this. */
    void notMeasurable(String reason) {
        measured(isExceeded() ? 0 : sizeBytes);
        defect = Optional.of(RaftProblem.STATE_NOT_MEASURABLE.problem(
                "the state cannot be measured, so its quota is not enforced: " + reason));
    }
}
