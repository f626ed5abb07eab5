package dev.gyre.stream.operator;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.ReadStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The operator that assigns timestamps and generates watermarks, after each batch rather than after each record.
 *
 * <p>It tracks the highest timestamp of each partition that the worker reads. A partition's watermark is that timestamp
 * minus the allowed out-of-orderness minus one, and the operator emits the lowest of them, so a partition that is read
 * slowly is never late. A partition without records so far holds the watermark back, and an idle one does not. When all
 * partitions are idle, the operator emits the highest of their watermarks and declares the stream idle. After an
 * exchange or a union there are no {@link PartitionEvent}s, and all records count as one partition.
 *
 * <p><b>Idleness.</b> A partition is idle if it has been silent for the idle timeout, has caught up with its input and is
 * not waiting to be polled, or if its {@link ReadStatus} says so outright. The time for which it was unreachable does
 * not count as silence.
 *
 * <p><b>Advancing while idle.</b> If the settings ask for it, an idle operator keeps raising its watermark at the pace of the
 * clock, and declares itself idle again each time. It waits whenever the next exchanges have not followed, because some
 * other input is then active. So it is never more than one step ahead when that input falls silent too.
 *
 * <p><b>Late records.</b> Normally a record is late if the watermark has passed it when its batch begins. In strict
 * mode it is compared with the watermark of its own partition after the previous record, which depends on nothing but
 * the partition's contents. No emitted watermark is ahead of that, so the other records are on time downstream too.
 *
 * <p><b>Held partitions.</b> A partition may {@linkplain PartitionEvent.Hold hold} its watermark, because it has further records
 * whose timestamps are unrelated to those so far. Its highest timestamp is still tracked, and takes effect on release.
 *
 * <p><b>State.</b> The stage stores a {@link PartitionTime} with the position of each partition. Idleness is not
 * stored, since it is measured by the worker's clock.
 */
public final class WatermarkGenerator extends AbstractWatermarkGenerator implements NoticeSource {
    /** The interval at which an idle operator advances. Each watermark makes the windows visit all their key groups. */
    private static final long IDLE_STEP_NANOS = 50_000_000;

    private final ToLongFunction<Object> function;
    private final Bounds bounds;
    private final boolean findsLate;
    private final boolean isStrict;
    private final TreeMap<String, Progress> partitions = new TreeMap<>();
    private Progress current = new Progress();
    private boolean hasPartitions;
    private boolean isAwaitingPartitions;
    private boolean followsDownstream;
    /** The highest timestamp of the partitions that are not read here any more. */
    private long latestRemoved = NO_TIME;

    private boolean hasRecordInBatch;
    private boolean isIdleSent;
    private long lastWatermark = NO_TIME;
    private long nowNanos;

    /** The time by the worker's clock up to which the current idleness has been accounted for. */
    private long steppedAtNanos;
    /** The result of the {@link TimeUnitCheck}, which is made on the first record. */
    private Optional<String> unitWarning = Optional.empty();

    /** The partition of the first record. The warning ends when its timestamps have become plausible. */
    private @Nullable Progress unitCheckedIn;

    private long late;
    private final Tally droppedLate = new Tally();
    private final Tally droppedEarly = new Tally();
    private final Tally unconfirmedJumps = new Tally();

    /**
     * The settings of a generator. All durations are in nanoseconds.
     *
     * @param outOfOrderness how far a timestamp may be below an earlier one of its partition
     * @param idleAfterNanos how long a partition is silent before it becomes idle, or {@link Long#MAX_VALUE} for never
     * @param maxDrift how far a partition's watermark may be ahead of the slowest, or {@link Long#MAX_VALUE} for no
     *     limit
     * @param keepsLate whether late records are marked as {@link LateRecord}s rather than passed on unchanged or, in
     *     strict mode, dropped
     * @param isStrict whether each record is judged by the watermark of its own partition
     * @param advancesWhenIdle whether the watermark follows the clock while all partitions are idle
     */
    public record Bounds(
            long outOfOrderness,
            long idleAfterNanos,
            long maxDrift,
            boolean keepsLate,
            boolean isStrict,
            boolean advancesWhenIdle,
            FutureLimits future,
            TimeUnitCheck unit) {
        /** Creates settings that are not strict, with the default limits, for timestamps in nanoseconds. */
        public Bounds(long outOfOrderness, long idleAfterNanos, long maxDrift, boolean keepsLate) {
            this(
                    outOfOrderness,
                    idleAfterNanos,
                    maxDrift,
                    keepsLate,
                    false,
                    false,
                    FutureLimits.DEFAULT,
                    TimeUnitCheck.NANOS);
        }
    }

    /** The number of records that a notice is about, and the timestamp of the last one. */
    static final class Tally {
        long count;
        long lastTime;

        void add(long time) {
            count++;
            lastTime = time;
        }

        void report(OperatorProblem code, String what, String advice, List<Notice> notices) {
            if (count > 0) {
                var last = ", most recently one with timestamp " + EventTime.instant(lastTime);
                notices.add(new Notice(count, code.problem(what + last + ": " + advice)));
            }
        }
    }

    /** The progress of one partition. */
    static final class Progress {
        long latest = NO_TIME;
        /** The highest watermark that records have been judged by. It outlasts a move to a slower worker. */
        long lateThrough = NO_TIME;
        /** A timestamp up to which the {@link FutureLimits} are known to hold. It is raised when a record exceeds it. */
        long checkedThrough = NO_TIME;
        /** The number of consecutive records that have jumped ahead. */
        int jumps;

        long lowestJump;
        /** The highest timestamp at the end of the partition's first batch. */
        long afterFirstBatch = NO_TIME;
        /** Whether the last poll returned no record. */
        boolean isQuiet;

        long quietSinceNanos;
        boolean isIdle;
        ReadStatus status = ReadStatus.CAUGHT_UP;
        LongPredicate awaitsPoll = atNanos -> false;
        long heldAt = PartitionTime.NOT_HELD;

        /** Returns the timestamp from which the partition's watermark is derived. */
        long reached() {
            return Math.min(latest, heldAt);
        }
    }

    public WatermarkGenerator(ToLongFunction<Object> function, Bounds bounds, Operator next) {
        super(next);
        this.function = function;
        this.bounds = bounds;
        this.isStrict = bounds.isStrict();
        this.findsLate = bounds.keepsLate() || isStrict;
    }

    @Override
    public void record(Object key, int hash, Object value, long oldTime) {
        long time;
        try {
            time = function.applyAsLong(value);
        } catch (Exception | Error e) {
            throw RecordFailure.of(this, value, e);
        }
        hasRecordInBatch = true;
        var partition = current;
        if (time < partition.checkedThrough) {
            partition.jumps = 0;
            if (time > partition.latest) {
                partition.latest = time;
            }
        } else if (!admit(partition, time)) {
            if (bounds.future().keepsRejected()) {
                next.record(key, hash, new LateRecord(value, FutureLimits.SIDE), time);
            } else {
                droppedEarly.add(time);
            }
            return;
        }
        boolean isLate = findsLate && time <= (isStrict ? watermarkOf(partition.reached()) : partition.lateThrough);
        if (isLate) {
            late++;
            if (!bounds.keepsLate()) {
                droppedLate.add(time);
                return;
            }
        }
        next.record(key, hash, isLate ? new LateRecord(value) : value, time);
    }

    /**
     * Checks a timestamp against the {@link FutureLimits}, and advances its partition if it is plausible. The first
     * record of every partition passes here.
     *
     * @return whether the record stays in the stream
     */
    private boolean admit(Progress partition, long time) {
        if (unitCheckedIn == null) {
            unitCheckedIn = partition;
            unitWarning = bounds.unit().warning(time);
            raiseLateThrough(); // without partitions, no event precedes the first batch
        }
        var limits = bounds.future();
        long latestAllowed = limits.latestAllowed().getAsLong();
        if (time > latestAllowed) {
            return false;
        }
        if (time <= limits.plausibleAfter(partition.latest)) {
            partition.jumps = 0;
            partition.latest = Math.max(partition.latest, time);
        } else {
            jump(partition, time);
        }
        partition.checkedThrough = Math.min(latestAllowed, limits.plausibleAfter(partition.latest));
        return true;
    }

    /** Counts a jump. Once it is confirmed, the partition advances to the lowest timestamp that has confirmed it. */
    private void jump(Progress partition, long time) {
        partition.lowestJump = partition.jumps == 0 ? time : Math.min(partition.lowestJump, time);
        unconfirmedJumps.add(time);
        if (++partition.jumps == FutureLimits.CONFIRMATIONS) {
            unconfirmedJumps.count = Math.max(0, unconfirmedJumps.count - partition.jumps);
            partition.jumps = 0;
            partition.latest = partition.lowestJump;
        }
    }

    /**
     * Updates the watermark by which the current partition's records are judged. The operators downstream may be ahead
     * of this one: they have not waited for an idle worker, or have been at the end of the input in an earlier run.
     */
    private void raiseLateThrough() {
        if (findsLate && !isStrict) {
            long downstream = followsDownstream ? next.knownDownstreamWatermark() : NO_TIME;
            current.lateThrough = Math.max(lateThrough(current), downstream == Long.MAX_VALUE ? NO_TIME : downstream);
        }
    }

    private long lateThrough(Progress partition) {
        return lastWatermark == Long.MAX_VALUE ? partition.lateThrough : Math.max(partition.lateThrough, lastWatermark);
    }

    @Override
    public void followDownstream() {
        followsDownstream = true;
    }

    @Override
    public Optional<PartitionTime> time(String name) {
        var partition = partitions.get(name);
        return partition == null
                ? Optional.empty()
                : Optional.of(new PartitionTime(
                        partition.latest,
                        lateThrough(partition),
                        partition.jumps,
                        partition.lowestJump,
                        partition.heldAt));
    }

    @Override
    public void restore(String name, PartitionTime time) {
        var partition = new Progress();
        partition.latest = time.latest();
        partition.heldAt = time.heldAt();
        partition.afterFirstBatch = time.latest();
        partition.lateThrough = time.lateThrough();
        partition.jumps = time.jumps();
        partition.lowestJump = time.lowestJump();
        partitions.put(name, partition);
    }

    @Override
    public void restoreFinished(PartitionTime time) {
        latestRemoved = Math.max(latestRemoved, time.latest());
    }

    @Override
    public void partitionEvent(PartitionEvent event) {
        if (event instanceof PartitionEvent.Active) {
            return; // it concerns the watermarks that this operator replaces
        }
        hasPartitions |= !(event instanceof PartitionEvent.Restart || event instanceof PartitionEvent.Exhausted);
        switch (event) {
            case PartitionEvent.Added(var name) -> progressOf(name);
            case PartitionEvent.Opened(var name, var awaitsPoll) -> progressOf(name).awaitsPoll = awaitsPoll;
            case PartitionEvent.Removed(var name) -> {
                var removed = partitions.remove(name);
                latestRemoved = Math.max(latestRemoved, removed == null ? NO_TIME : removed.reached());
                advance();
            }
            case PartitionEvent.Awaiting(var isAwaiting) -> isAwaitingPartitions = isAwaiting;
            case PartitionEvent.Exhausted() -> emit(latestRemoved);
            case PartitionEvent.BatchStart(var name, var now) -> {
                nowNanos = now;
                current = progressOf(name);
                raiseLateThrough();
            }
            case PartitionEvent.Hold(var isHeld) ->
                current.heldAt = isHeld ? current.reached() : PartitionTime.NOT_HELD;
            case PartitionEvent.Status(var name, var status) -> changeStatus(name, status);
            case PartitionEvent.Active() -> {}
            case PartitionEvent.Quiet(var now) -> {
                nowNanos = now;
                advance();
                if (now >= nextIdleStep()) {
                    stepWhileIdle();
                }
            }
            case PartitionEvent.Resumed(var now) -> {
                nowNanos = now;
                steppedAtNanos = now;
                for (var partition : partitions.values()) {
                    partition.isQuiet = false;
                }
            }
            case PartitionEvent.Restart() -> restart();
        }
        next.partitionEvent(event);
    }

    private Progress progressOf(String name) {
        var partition = partitions.get(name);
        if (partition == null) {
            partition = new Progress();
            partitions.put(name, partition);
        }
        return partition;
    }

    private void changeStatus(String name, ReadStatus status) {
        var partition = partitions.get(name);
        if (partition == null || partition.status == status) {
            return;
        }
        partition.status = status;
        partition.isQuiet &= status != ReadStatus.UNREACHABLE;
        partition.isIdle = false;
        if (!isIdle(partition)) {
            isIdleSent = false;
            next.partitionEvent(new PartitionEvent.Active());
        }
    }

    private void restart() {
        for (var partition : partitions.values()) {
            partition.lateThrough = lateThrough(partition);
        }
        lastWatermark = NO_TIME;
        isIdleSent = false;
        if (!hasPartitions) {
            current = new Progress();
        }
    }

    @Override
    public void endBatch() {
        if (hasRecordInBatch) {
            hasRecordInBatch = false;
            if (current.afterFirstBatch == NO_TIME) {
                current.afterFirstBatch = current.latest;
            }
            isIdleSent = false;
            current.isQuiet = false;
            current.isIdle = false;
        } else if (!current.isQuiet && current.status != ReadStatus.UNREACHABLE) {
            current.isQuiet = true;
            current.quietSinceNanos = nowNanos;
        }
        advance();
        next.endBatch();
    }

    private void advance() {
        if (!hasPartitions) {
            emit(current.latest);
            raiseLateThrough();
            return;
        }
        long least = Long.MAX_VALUE;
        long latest = NO_TIME;
        boolean isAwaited = false;
        for (var partition : partitions.values()) {
            latest = Math.max(latest, partition.reached());
            if (!isIdle(partition)) {
                isAwaited = true;
                least = Math.min(least, partition.reached());
            }
        }
        if (isAwaitingPartitions) {
            return;
        }
        if (isAwaited) {
            emit(least);
        } else if (!isIdleSent && !partitions.isEmpty()) { // without partitions, the stage itself signals idleness
            emit(latest);
            isIdleSent = true;
            steppedAtNanos = nowNanos;
            next.idle();
        }
    }

    /** Returns when, by the worker's clock, the watermark advances without a record, or {@link Long#MAX_VALUE}. */
    private long nextIdleStep() {
        if (!bounds.advancesWhenIdle() || !isIdleSent || isAwaitingPartitions || lastWatermark == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        for (var partition : partitions.values()) {
            if (!partition.isIdle) {
                return Long.MAX_VALUE;
            }
        }
        return partitions.isEmpty() ? Long.MAX_VALUE : steppedAtNanos + IDLE_STEP_NANOS;
    }

    private void stepWhileIdle() {
        long elapsed = nowNanos - steppedAtNanos;
        steppedAtNanos = nowNanos;
        long downstream = followsDownstream ? next.downstreamWatermark() : Long.MAX_VALUE;
        if (downstream < lastWatermark) {
            return;
        }
        long own = lastWatermark;
        for (var partition : partitions.values()) {
            own = Math.max(own, partition.lateThrough); // it includes the steps before a restart or a rescale
        }
        // Nothing is added to the watermark downstream, or time would pass once for each worker.
        long watermark = Math.max(
                own == NO_TIME ? NO_TIME : Math.min(EventTime.plus(own, elapsed), Long.MAX_VALUE - 1),
                downstream == Long.MAX_VALUE ? NO_TIME : downstream);
        if (watermark > lastWatermark) {
            lastWatermark = watermark;
            next.watermark(watermark);
            next.idle();
        }
    }

    @Override
    public Optional<Notice> notice() {
        var slowest = slowest();
        long latest = unitCheckedIn == null ? NO_TIME : unitCheckedIn.latest;
        if (unitWarning.isPresent()
                && latest != NO_TIME
                && bounds.unit().warning(latest).isEmpty()) {
            unitWarning = Optional.empty();
        }
        return unitWarning.isEmpty() && slowest.isEmpty()
                ? Optional.empty()
                : Optional.of(new Notice(
                        0,
                        unitWarning.isPresent()
                                ? OperatorProblem.TIMESTAMP_UNIT_SUSPECT.problem(unitWarning.get())
                                : OperatorProblem.WATERMARK_WAITING.problem(""),
                        slowest));
    }

    @Override
    public long recordsOut(long recordsIn) {
        return recordsIn - droppedLate.count - droppedEarly.count;
    }

    @Override
    public long lateRecords() {
        return late;
    }

    @Override
    public long currentWatermark(long inputWatermark) {
        return lastWatermark;
    }

    @Override
    public List<Notice> recordNotices() {
        var notices = new ArrayList<Notice>();
        droppedLate.report(
                OperatorProblem.LATE_RECORDS_DROPPED,
                "were late in their partition and were dropped",
                "wait longer with maxOutOfOrderness(…), or divert them with lateTo(…)",
                notices);
        droppedEarly.report(
                OperatorProblem.FUTURE_RECORDS_DROPPED,
                "were ahead of the clock and were dropped",
                "raise the bound of maxAhead(…), or divert them with futureTo(…)",
                notices);
        unconfirmedJumps.report(
                OperatorProblem.TIMESTAMP_JUMPS,
                "were far ahead of their partition and did not advance the watermark",
                "remove such records with maxAhead(…), or raise maxJump(…) if their timestamps are right",
                notices);
        return notices;
    }

    /** Finds the partition that holds back the watermark. */
    private Optional<Slowest> slowest() {
        long farthest = NO_TIME;
        Map.Entry<String, Progress> least = null;
        for (var entry : partitions.entrySet()) {
            var partition = entry.getValue();
            farthest = Math.max(farthest, partition.latest);
            if (!partition.isIdle
                    && (least == null || partition.reached() < least.getValue().reached())) {
                least = entry;
            }
        }
        if (least == null) {
            return Optional.empty();
        }
        var partition = least.getValue();
        long quietNanos = mayTimeOut(partition) ? nowNanos - partition.quietSinceNanos : 0;
        return Optional.of(new Slowest(least.getKey(), partition.reached(), quietNanos, farthest));
    }

    private static boolean mayTimeOut(Progress partition) {
        return partition.isQuiet && partition.status == ReadStatus.CAUGHT_UP;
    }

    @Override
    public boolean isIdle(String name) {
        var partition = partitions.get(name);
        return partition != null && partition.isIdle;
    }

    private boolean isIdle(Progress partition) {
        if (partition.status == ReadStatus.DORMANT || partition.status == ReadStatus.GONE) {
            partition.isIdle = true;
        }
        if (!partition.isIdle
                && mayTimeOut(partition)
                && nowNanos - partition.quietSinceNanos >= bounds.idleAfterNanos()) {
            partition.isIdle = !partition.awaitsPoll.test(nowNanos);
        }
        return partition.isIdle;
    }

    /** Returns the watermark of a partition whose highest timestamp is {@code latest}. */
    private long watermarkOf(long latest) {
        return EventTime.minus(EventTime.minus(latest, bounds.outOfOrderness()), 1);
    }

    @Override
    public boolean isPaused(String name) {
        var partition = partitions.get(name);
        if (partition == null || partition.isIdle || bounds.maxDrift() == Long.MAX_VALUE) {
            return false; // an idle partition must be polled to notice new records
        }
        long reached = next.downstreamWatermark();
        // Until the other partitions are heard of, assume that they start where this one did.
        long slowest = reached == NO_TIME ? watermarkOf(partition.afterFirstBatch) : reached;
        boolean isAhead = watermarkOf(partition.reached()) > EventTime.plus(slowest, bounds.maxDrift());
        if (isAhead) {
            partition.isQuiet = false;
        }
        return isAhead;
    }

    @Override
    public long partitionWatermark(String name) {
        var partition = partitions.get(name);
        return partition == null || partition.reached() == NO_TIME ? NO_TIME : watermarkOf(partition.reached());
    }

    @Override
    public long maxDrift() {
        return bounds.maxDrift();
    }

    private void emit(long latest) {
        long watermark = watermarkOf(latest);
        if (watermark > lastWatermark) {
            lastWatermark = watermark;
            next.watermark(watermark);
        }
    }

    @Override
    public long wakeAt() {
        long earliest = nextIdleStep();
        for (var partition : partitions.values()) {
            if (mayTimeOut(partition) && !partition.isIdle) {
                earliest = Math.min(earliest, EventTime.plus(partition.quietSinceNanos, bounds.idleAfterNanos()));
            }
        }
        return earliest;
    }

    /** Drops upstream watermarks, which this operator replaces, except for the final one. */
    @Override
    public void watermark(long time) {
        if (time == Long.MAX_VALUE) {
            lastWatermark = time;
            next.watermark(time);
        }
    }
}
