package dev.gyre.stream.operator;

import dev.gyre.core.ProblemCode;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.ResultProblem;
import dev.gyre.stream.time.Frontier;
import dev.gyre.stream.time.StreamReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The operator that assigns timestamps and generates watermarks, after each batch rather than after each record.
 *
 * <p>It tracks the highest timestamp of each partition that the worker reads. A partition's watermark is that timestamp
 * minus the allowed out-of-orderness minus one. While the source's partitions are fixed, the operator emits the lowest
 * of them by itself, so a partition that is read slowly is never late. Anything beyond that is the stream's
 * {@link Frontier}, which the {@linkplain dev.gyre.stream.time rounds} establish from this operator's {@link #report}s. After an
 * exchange or a union there are no {@link PartitionEvent}s, and all records count as one partition.
 *
 * <p><b>Silence.</b> A partition becomes silent when it has caught up and has had no record for the idle timeout, or if its
 * {@link ReadStatus} says so outright. It stays so until it has a record or is unreachable. Silence alone moves nothing: it
 * only makes the rounds ask the partition instead of waiting for its records.
 *
 * <p><b>Late records.</b> A record is late if this operator's watermark has passed it when its batch begins, or if an
 * operator downstream has been restored with such a watermark. All other records are on time everywhere. In strict
 * mode it is compared with the watermark of its own partition after the previous record, which depends on nothing but
 * the partition's contents. Unless the program has chosen what happens to late records, their origins are left in
 * {@link Stragglers}, together with that of the partition's <em>leader</em>, the record with its highest timestamp.
 *
 * <p><b>Held partitions.</b> A partition may {@linkplain PartitionEvent.Hold hold} its watermark, because it has further records
 * whose timestamps are unrelated to those so far. Its highest timestamp is still tracked, and takes effect on release.
 *
 * <p><b>State.</b> The stage stores a {@link PartitionTime} with the position of each partition. Silence is not
 * stored, since it is measured by the worker's clock.
 */
public final class WatermarkGenerator extends AbstractWatermarkGenerator implements NoticeSource {
    /** The origin of the records that count as one partition. */
    private static final String MERGED = "after a union, distribute or keyBy, where the order differs from run to run";

    private final ToLongFunction<Object> function;
    private final Bounds bounds;
    private final boolean findsLate;
    private final boolean isStrict;
    private final boolean notesStragglers;
    private final TreeMap<String, Progress> partitions = new TreeMap<>();
    private Progress current = new Progress(MERGED);
    private boolean hasPartitions;
    private PartitionSet partitionSet = PartitionSet.FIXED;
    private boolean isRetimed;

    /** The highest timestamp of the partitions that are not read here any more. */
    private long latestRemoved = NO_TIME;

    private boolean hasRecordInBatch;
    private boolean isIdleSent;
    private long lastWatermark = NO_TIME;
    private long nowNanos;

    /** The highest frontier so far. Unlike {@link #lastWatermark}, it outlasts a rescale. */
    private long frontier = NO_TIME;

    /** The latest {@link Frontier#slowest}. */
    private long slowestElsewhere = NO_TIME;

    /** The highest {@link Progress#lateThrough} of the restored partitions. */
    private long restoredThrough = NO_TIME;

    private long activity;

    private boolean hasHadRecord;

    /** Whether the {@link TimeUnitCheck} has been made, in this run or by an earlier one that has stored a timestamp. */
    private boolean isUnitChecked;

    private Optional<String> unitMistake = Optional.empty();
    private Optional<Notice> outlier = Optional.empty();

    /** The origins of the records of this batch, if the source tells them. */
    private PartitionEvent.@Nullable Origins origins;

    /** The timestamp below which a record of this batch is left in {@link Stragglers}. */
    private long stragglesBelow = NO_TIME;

    private long late;
    private final Tally droppedLate = new Tally();
    private long early;
    private String firstEarly = "";
    private final Tally unconfirmedJumps = new Tally();
    private final UnexpectedLate unexpectedLate = new UnexpectedLate();

    /**
     * The settings of a generator. All durations are in nanoseconds.
     *
     * @param outOfOrderness how far a timestamp may be below an earlier one of its partition
     * @param idleAfterNanos how long a partition has no records before it is silent, or {@link Long#MAX_VALUE} for never
     * @param maxDrift how far a partition's watermark may be ahead of the slowest, or {@link Long#MAX_VALUE} for no
     *     limit
     * @param keepsLate whether late records are marked as {@link LateRecord}s rather than passed on unchanged or, in
     *     strict mode, dropped
     * @param dropsLate whether the program accepts the loss of late records, here and downstream
     * @param isStrict whether each record is judged by the watermark of its own partition
     * @param advancesWhenIdle whether the watermark follows the clock while all partitions are idle
     */
    public record Bounds(
            long outOfOrderness,
            long idleAfterNanos,
            long maxDrift,
            boolean keepsLate,
            boolean dropsLate,
            boolean isStrict,
            boolean advancesWhenIdle,
            FutureLimits future,
            TimeUnitCheck unit,
            Stragglers stragglers) {}

    /** The number of records that a notice is about, and the timestamp of the last one. */
    static final class Tally {
        long count;
        long lastTime;

        void add(long time) {
            count++;
            lastTime = time;
        }

        void report(ProblemCode code, String what, String advice, List<Notice> notices) {
            if (count > 0) {
                var last = ", most recently one with timestamp " + EventTime.instant(lastTime);
                notices.add(new Notice(count, code.problem(what + last + ": " + advice)));
            }
        }
    }

    /** The progress of one partition. */
    static final class Progress {
        /** The origin of a record about which the source tells no more. */
        final String origin;

        long latest = NO_TIME;
        /** The origins of the batch that had the record with that timestamp, if they are known. */
        PartitionEvent.@Nullable Origins leaderOrigins;

        long leaderNumber;
        /** The highest watermark that records have been judged by. It outlasts a move to a slower worker. */
        long lateThrough = NO_TIME;
        /** A timestamp up to which the {@link FutureLimits} are known to hold. It is raised when a record exceeds it. */
        long checkedThrough = NO_TIME;
        /** The number of consecutive records that have jumped ahead. */
        int jumps;

        long lowestJump;
        long highestJump;
        Supplier<String> highestJumpOrigin;
        /** The highest timestamp at the end of the partition's first batch. */
        long afterFirstBatch = NO_TIME;
        /** Whether the last poll returned no record. */
        boolean isQuiet;

        long quietSinceNanos;
        boolean isSilent;
        boolean hasHadRecord;
        ReadStatus status = ReadStatus.CAUGHT_UP;
        long heldAt = PartitionTime.NOT_HELD;

        Progress(String origin) {
            this.origin = origin;
            this.highestJumpOrigin = () -> origin;
        }

        /** Returns the origin of the record with a number, whose text is put together only if it is needed. */
        Supplier<String> originOf(PartitionEvent.@Nullable Origins batch, long number) {
            return batch == null ? () -> origin : () -> batch.text().apply(number);
        }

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
        this.notesStragglers = !bounds.keepsLate()
                && !bounds.dropsLate()
                && (isStrict || bounds.stragglers().isWanted());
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
            if (time > partition.latest) {
                lead(partition, time);
            }
        } else if (!admit(partition, time)) {
            if (bounds.future().keepsRejected()) {
                next.record(key, hash, new LateRecord(value, FutureLimits.SIDE), time);
            } else {
                dropEarly(time);
            }
            return;
        }
        boolean isLate =
                findsLate && (time <= partition.lateThrough || (isStrict && time <= watermarkOf(partition.reached())));
        if (isLate) {
            late++;
            if (!bounds.keepsLate()) {
                dropLate(partition, time);
                return;
            }
        } else if (time < stragglesBelow) {
            noteStraggler(partition, time);
        }
        next.record(key, hash, isLate ? new LateRecord(value) : value, time);
    }

    /** Makes the current record the leader of its partition. */
    @SuppressWarnings("ReferenceEquality") // storing a reference costs more than comparing it
    private void lead(Progress partition, long time) {
        partition.latest = time;
        var batch = origins;
        if (batch != null && notesStragglers) {
            partition.leaderNumber = batch.number().getAsLong();
            if (partition.leaderOrigins != batch) {
                partition.leaderOrigins = batch;
            }
        }
    }

    private Supplier<String> currentOrigin() {
        return current.originOf(origins, origins == null ? 0 : origins.number().getAsLong());
    }

    private void noteStraggler(Progress partition, long time) {
        boolean isOwnLeader = time <= watermarkOf(partition.latest);
        long leaderTime = isOwnLeader ? partition.latest : EventTime.plus(stragglesBelow, bounds.outOfOrderness());
        var leader = isOwnLeader
                ? Optional.of(partition.originOf(partition.leaderOrigins, partition.leaderNumber))
                : Optional.<Supplier<String>>empty();
        bounds.stragglers().add(new Stragglers.Straggler(time, currentOrigin(), leaderTime, leader));
    }

    private void dropLate(Progress partition, long time) {
        droppedLate.add(time);
        if (!bounds.dropsLate()) {
            noteStraggler(partition, time);
            unexpectedLate.add(new LatePolicy(false, List.of(bounds.stragglers())), 1, time, lastWatermark);
        }
    }

    private void dropEarly(long time) {
        if (early++ == 0) {
            firstEarly = EventTime.instant(time) + " (" + currentOrigin().get() + ")";
        }
    }

    /**
     * Checks a timestamp against the {@link FutureLimits}, and advances its partition if it is plausible. The first
     * record of every partition passes here.
     *
     * @return whether the record stays in the stream
     */
    private boolean admit(Progress partition, long time) {
        if (!hasHadRecord) {
            hasHadRecord = true;
            raiseLateThrough(); // without partitions, no event precedes the first batch
        }
        var limits = bounds.future();
        long latestAllowed = limits.latestAllowed().getAsLong();
        if (time > latestAllowed) {
            return false;
        }
        if (!isUnitChecked && bounds.unit().isDecidedBy(time)) {
            isUnitChecked = true;
            unitMistake = bounds.unit().mistake(time, currentOrigin().get());
        }
        if (partition.jumps > 0 && notesStragglers && !limits.allowsOutliers() && outlier.isEmpty()) {
            outlier = outlierBefore(partition, time);
        }
        if (time <= limits.plausibleAfter(partition.latest)) {
            partition.jumps = 0;
            if (time > partition.latest) {
                lead(partition, time);
            }
        } else {
            jump(partition, time);
        }
        partition.checkedThrough = isUnitChecked && partition.jumps == 0
                ? Math.min(latestAllowed, limits.plausibleAfter(partition.latest))
                : NO_TIME;
        return true;
    }

    /** Returns a finding if the current record is as far behind an unconfirmed jump as the earlier records were. */
    private Optional<Notice> outlierBefore(Progress partition, long time) {
        long jump = partition.highestJump;
        if (jump <= bounds.future().plausibleAfter(time) || time > watermarkOf(jump)) {
            return Optional.empty();
        }
        var text = "has a record with the timestamp " + EventTime.instant(jump) + " ("
                + partition.highestJumpOrigin.get()
                + "), which is more than 365 days ahead of the records around it, such as "
                + EventTime.instant(time) + " (" + currentOrigin().get() + "). To let it count at that time, call"
                + " maxJump(Duration.ofDays(365)) where the timestamps are assigned. Otherwise correct the input or filter"
                + " the record out, and run the job from the start, without its state";
        return Optional.of(new Notice(0, ResultProblem.TIMESTAMP_OUTLIER.problem(text)));
    }

    /** Counts a jump. Once it is confirmed, the partition advances to the lowest timestamp that has confirmed it. */
    private void jump(Progress partition, long time) {
        partition.lowestJump = partition.jumps == 0 ? time : Math.min(partition.lowestJump, time);
        if (partition.jumps == 0 || time > partition.highestJump) {
            partition.highestJump = time;
            partition.highestJumpOrigin = currentOrigin();
        }
        unconfirmedJumps.add(time);
        if (++partition.jumps == FutureLimits.CONFIRMATIONS) {
            unconfirmedJumps.count = Math.max(0, unconfirmedJumps.count - partition.jumps);
            partition.jumps = 0;
            partition.latest = partition.lowestJump;
            partition.leaderOrigins = null;
        }
    }

    /**
     * Updates the watermark by which the current partition's records are judged. After a restart, the operators downstream may be
     * ahead of this one. Another partition's stored value would not do: its worker may have passed the barrier later, and
     * have followed a frontier that rests on records which are now read again.
     */
    private void raiseLateThrough() {
        if (bounds.keepsLate()) {
            current.lateThrough = Math.max(lateThrough(current), next.highestDownstream());
        } else if (notesStragglers) {
            long passed = Math.max(lastWatermark, next.highestDownstream());
            stragglesBelow = passed == NO_TIME ? NO_TIME : EventTime.plus(passed, 1);
        }
    }

    private long lateThrough(Progress partition) {
        return lastWatermark == Long.MAX_VALUE ? partition.lateThrough : Math.max(partition.lateThrough, lastWatermark);
    }

    @Override
    public void setRetimed() {
        isRetimed = true;
    }

    /** Returns none, because the watermarks downstream are those of this operator's timestamps. */
    @Override
    public long highestDownstream() {
        return NO_TIME;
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
        var partition = newPartition(name);
        isUnitChecked |= time.latest() != NO_TIME;
        partition.latest = time.latest();
        partition.heldAt = time.heldAt();
        partition.afterFirstBatch = time.latest();
        partition.lateThrough = isStrict && !bounds.keepsLate() ? NO_TIME : time.lateThrough();
        restoredThrough = Math.max(restoredThrough, time.lateThrough());
        partition.jumps = time.jumps();
        partition.lowestJump = time.lowestJump();
        partition.highestJump = time.lowestJump();
        partitions.put(name, partition);
    }

    @Override
    public void restoreFinished(PartitionTime time) {
        isUnitChecked |= time.latest() != NO_TIME;
        latestRemoved = Math.max(latestRemoved, time.latest());
    }

    @Override
    public void partitionEvent(PartitionEvent event) {
        if (event instanceof PartitionEvent.Active && hasPartitions) {
            return; // it concerns the watermarks that this operator replaces
        }
        switch (event) {
            case PartitionEvent.Added(var name) -> {
                var unused = progressOf(name);
                endSilence();
            }
            case PartitionEvent.Removed(var name) -> {
                var removed = partitions.remove(name);
                latestRemoved = Math.max(latestRemoved, removed == null ? NO_TIME : removed.reached());
                advance();
            }
            case PartitionEvent.Listed(var listed) -> {
                hasPartitions = true;
                partitionSet = listed;
            }
            case PartitionEvent.Exhausted() -> emit(watermarkOf(latestRemoved));
            case PartitionEvent.BatchStart(var name, var now) -> {
                nowNanos = now;
                current = progressOf(name);
                origins = null;
                raiseLateThrough();
            }
            case PartitionEvent.Origins told -> origins = told;
            case PartitionEvent.Hold(var isHeld) ->
                current.heldAt = isHeld ? current.reached() : PartitionTime.NOT_HELD;
            case PartitionEvent.Status(var name, var status) -> changeStatus(name, status);
            case PartitionEvent.Active() -> current.isSilent = false;
            case PartitionEvent.Restart() -> restart();
        }
        next.partitionEvent(event);
        if (event instanceof PartitionEvent.Restart) {
            emit(frontier);
        }
    }

    private Progress progressOf(String name) {
        hasPartitions = true;
        var partition = partitions.get(name);
        if (partition == null) {
            partition = newPartition(name);
            partitions.put(name, partition);
        }
        return partition;
    }

    private static Progress newPartition(String name) {
        return new Progress("in partition \"" + name + "\"");
    }

    private void changeStatus(String name, ReadStatus status) {
        var partition = partitions.get(name);
        if (partition == null || partition.status == status) {
            return;
        }
        boolean wasAbsent = isAbsent(partition);
        partition.status = status;
        partition.isQuiet &= status != ReadStatus.UNREACHABLE;
        if (wasAbsent || status == ReadStatus.UNREACHABLE || status == ReadStatus.DEFERRED) {
            partition.isSilent = false;
            endSilence();
        } else if (status == ReadStatus.BEHIND) {
            revokeIdle(); // it stays silent, or one whose records are all filtered out could never complete a round
        }
    }

    private static boolean isAbsent(Progress partition) {
        return partition.status == ReadStatus.DORMANT || partition.status == ReadStatus.GONE;
    }

    private void endSilence() {
        activity++;
        revokeIdle();
    }

    private void revokeIdle() {
        if (isIdleSent) {
            isIdleSent = false;
            next.partitionEvent(new PartitionEvent.Active());
        }
    }

    private void restart() {
        for (var partition : partitions.values()) {
            partition.lateThrough = bounds.keepsLate() ? lateThrough(partition) : partition.lateThrough;
        }
        lastWatermark = NO_TIME;
        isIdleSent = false;
        activity++;
        if (!hasPartitions) {
            current = new Progress(MERGED);
        }
    }

    @Override
    public void endBatch() {
        if (hasRecordInBatch) {
            hasRecordInBatch = false;
            if (current.afterFirstBatch == NO_TIME) {
                current.afterFirstBatch = current.latest;
            }
            endSilence();
            current.hasHadRecord = true;
            current.isQuiet = false;
            current.isSilent = false;
        } else if (!current.isQuiet && current.status != ReadStatus.UNREACHABLE) {
            current.isQuiet = true;
            current.quietSinceNanos = nowNanos;
        }
        advance();
        next.endBatch();
    }

    private void advance() {
        if (!hasPartitions) {
            emit(watermarkOf(current.latest));
            raiseLateThrough();
        } else if (partitionSet == PartitionSet.FIXED && !partitions.isEmpty()) {
            long least = Long.MAX_VALUE;
            for (var partition : partitions.values()) {
                least = Math.min(least, partition.reached());
            }
            emit(watermarkOf(least));
        }
    }

    /** Passes on the signal only if it is all that this operator knows of its input. Otherwise the rounds find out. */
    @Override
    public void idle() {
        current.isSilent |= !hasPartitions;
        if (!hasPartitions || isRetimed) {
            next.idle();
        }
    }

    @Override
    public StreamReport report(long atNanos) {
        nowNanos = atNanos;
        if (lastWatermark == Long.MAX_VALUE) {
            return new StreamReport(
                    Long.MAX_VALUE, watermarkOf(latestRemoved), Long.MAX_VALUE, Long.MAX_VALUE, activity, true);
        }
        if (!hasPartitions) {
            long own = watermarkOf(current.latest);
            return new StreamReport(
                    current.isSilent ? Long.MAX_VALUE : own, own, lastWatermark, Long.MAX_VALUE, activity, true);
        }
        long awaited = partitionSet == PartitionSet.UNKNOWN ? NO_TIME : Long.MAX_VALUE;
        long reached = watermarkOf(latestRemoved);
        long undecided = Long.MAX_VALUE;
        for (var partition : partitions.values()) {
            long watermark = watermarkOf(partition.reached());
            reached = Math.max(reached, watermark);
            partition.isSilent |= isAbsent(partition) || nowNanos >= silentAt(partition);
            if (!partition.isSilent) {
                awaited = Math.min(awaited, watermark);
                boolean isUndecided = !partition.hasHadRecord && bounds.idleAfterNanos() < Long.MAX_VALUE;
                undecided = isUndecided ? Math.min(undecided, watermark) : undecided;
            }
        }
        if (bounds.advancesWhenIdle() || undecided < Long.MAX_VALUE) {
            long passed = Math.max(Math.max(lastWatermark, restoredThrough), next.highestDownstream());
            undecided = Math.max(undecided, passed);
            reached = bounds.advancesWhenIdle() ? Math.max(reached, passed) : reached; // the clock continues from there
        }
        return new StreamReport(awaited, reached, lastWatermark, undecided, activity, isIdleSent);
    }

    @Override
    public void follow(Frontier latest) {
        slowestElsewhere = latest.slowest();
        frontier = Math.max(frontier, latest.watermark());
        if (frontier > lastWatermark) {
            emit(frontier);
            if (!hasPartitions) {
                raiseLateThrough();
            }
            if (isIdleSent || (!hasPartitions && current.isSilent)) {
                next.idle(); // a watermark ends the silence of a channel
            }
        }
    }

    @Override
    public long activity() {
        return activity;
    }

    @Override
    public void signalIdle() {
        if (hasPartitions && !isIdleSent && lastWatermark < Long.MAX_VALUE) {
            isIdleSent = true;
            next.idle();
        }
    }

    @Override
    public List<Notice> notices() {
        var slowest = slowest();
        return unitMistake.isEmpty() && slowest.isEmpty()
                ? List.of()
                : List.of(new Notice(
                        0,
                        unitMistake.isPresent()
                                ? OperatorProblem.TIMESTAMP_UNIT_SUSPECT.problem(unitMistake.get())
                                : OperatorProblem.WATERMARK_WAITING.problem(""),
                        slowest));
    }

    @Override
    public long recordsOut(long recordsIn) {
        return recordsIn - droppedLate.count - early;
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
        var notices = new ArrayList<>(unexpectedLate.notice().stream().toList());
        notices.addAll(outlier.stream().toList());
        if (bounds.dropsLate()) {
            droppedLate.report(
                    OperatorProblem.LATE_RECORDS_DROPPED,
                    "were late in their partition and were dropped",
                    "wait longer with maxOutOfOrderness(…), or divert them with lateTo(…)",
                    notices);
        }
        if (early > 0) {
            var text = "were ahead of the clock, first one with the timestamp " + firstEarly
                    + ": raise the bound of maxAhead(…), divert them with futureTo(…), or drop them with futureTo(Stream::discard)";
            notices.add(new Notice(early, OperatorProblem.FUTURE_RECORDS_DROPPED.problem(text)));
        }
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
            if (!partition.isSilent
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
    public boolean isSilent(String name) {
        var partition = partitions.get(name);
        return partition != null && partition.isSilent;
    }

    /** Returns when a partition becomes silent unless it gets a record, or {@link Long#MAX_VALUE} if it does not. */
    private long silentAt(Progress partition) {
        boolean hasTimeout = mayTimeOut(partition) && bounds.idleAfterNanos() < Long.MAX_VALUE;
        return hasTimeout ? EventTime.plus(partition.quietSinceNanos, bounds.idleAfterNanos()) : Long.MAX_VALUE;
    }

    @Override
    public boolean divertsLate() {
        return bounds.keepsLate();
    }

    @Override
    public long idleAfterNanos() {
        return bounds.idleAfterNanos();
    }

    @Override
    public boolean isAheadOfFrontier() {
        long least = Long.MAX_VALUE;
        for (var partition : partitions.values()) {
            least = partition.isSilent ? least : Math.min(least, partition.reached());
        }
        return partitionSet == PartitionSet.GROWING
                && least < Long.MAX_VALUE
                && watermarkOf(least) > Math.max(slowestElsewhere, lastWatermark);
    }

    @Override
    public long watermarkOf(long latest) {
        return EventTime.minus(EventTime.minus(latest, bounds.outOfOrderness()), 1);
    }

    @Override
    public boolean isPaused(String name) {
        var partition = partitions.get(name);
        if (partition == null || partition.isSilent || bounds.maxDrift() == Long.MAX_VALUE) {
            return false; // a silent partition must be polled to notice new records
        }
        long reached = Math.max(next.downstreamWatermark(), slowestElsewhere);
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

    private void emit(long watermark) {
        if (watermark > lastWatermark) {
            lastWatermark = watermark;
            next.watermark(watermark);
        }
    }

    @Override
    public long wakeAt() {
        long earliest = Long.MAX_VALUE;
        for (var partition : partitions.values()) {
            if (!partition.isSilent) {
                earliest = Math.min(earliest, silentAt(partition));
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
