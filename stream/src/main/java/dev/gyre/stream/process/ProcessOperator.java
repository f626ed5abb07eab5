package dev.gyre.stream.process;

import dev.gyre.raft.core.Notice;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.KeyedProcess;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.operator.FutureLimits;
import dev.gyre.stream.operator.IdleTimers;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.LateRecord;
import dev.gyre.stream.operator.NoticeSource;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.RecordFailure;
import dev.gyre.stream.operator.Terminal;
import dev.gyre.stream.process.ProcessDefinition.Failures;
import dev.gyre.stream.process.ProcessDefinition.Late;
import dev.gyre.stream.state.DisplayText;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.state.StoreLayout;
import dev.gyre.stream.state.TypeCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The operator that runs a process function with one or two inputs. It is the function's context itself, so that nothing
 * is allocated per call. The calls of the function and of the next operator are in {@link FunctionCalls}.
 *
 * <p><b>Time order.</b> If the input is ordered, a record is put into a queue in its key group's store. A watermark then
 * <em>drains</em> each group: it merges that queue with the function's timers by time, records first. What the function
 * sees for a key thus depends on the timestamps only, and not on when records and watermarks arrived.
 *
 * <p><b>Output is never late</b>, because a watermark is forwarded only after all groups have been drained, and everything
 * that is drained lies after the previous watermark. A timer that was set in the past emits at the present.
 *
 * <p><b>Ahead of the watermark.</b> The operator has one watermark, which only its input moves, and only that watermark
 * makes a record late or removes expired state. Two events drain groups ahead of it, because the next watermark may never
 * come. Idleness releases the records with plausible timestamps, if all inputs take late records. The end of the input
 * releases all, and a durable job may still read more later. In both cases each key remembers in its
 * {@linkplain AheadMarks mark} how far it has been processed. A record that is on time but not after the mark of its key
 * has been <em>overtaken</em>: it is reported, and the function sees it as late. Other keys are not affected.
 */
public abstract class ProcessOperator extends KeyedStateOperator<ProcessGroup>
        implements ProcessContext<Object, Object>, OperatorContext, BuiltInFunction.Entrance, IdleTimers, NoticeSource {
    static final int LEFT = 0;
    static final int RIGHT = 1;

    /** The calls of the function between two looks at the clock. */
    private static final int CALLS_PER_PORTION = 1024;

    /**
     * The most timers that one key may set after the end of the input, beyond one for each entry of its key group. It is
     * above the number of seconds in a day, and yet reached within moments by a timer that never stops.
     */
    static final int MAX_TIMERS_AFTER_END = 100_000;

    private final ProcessDefinition definition;
    private final boolean isOrdered;
    private final boolean firesTimersAtEnd;
    private final @Nullable BuiltInFunction builtIn;
    private final AheadMarks marks;

    /**
     * Whether the types of the left input are checked like rows. Records of a new type could otherwise be in a snapshot before
     * they meet the state that they do not fit. The changes of a table have been checked by that table.
     */
    private final boolean checksInput;

    private final Set<Class<?>> inputClasses = new LinkedHashSet<>();

    /** Whether keys get marks. They are of use only to a function that can tell late records from others. */
    private final boolean setsMarks;

    private final StateBackend backend;
    private final StoreLayout layout;
    final Cursor cursor;
    private final StateView[] views;

    /** By input, the records of the current key and timestamp. */
    private final List<List<Object>> batch = List.of(new ArrayList<>(), new ArrayList<>());

    /** The last watermark for which all groups have been drained, other than the final one. */
    private long watermark = NO_TIME;

    /** The highest timestamp that the guard against timestamps in the future would accept at that watermark. */
    private long plausibleThrough;

    private long lastForwarded = NO_TIME;

    /** The key groups below this one have been drained for the watermark that is being approached. */
    private int drainedGroups;

    private int callsLeft;

    /** The time of the latest call in the group that is being drained. */
    private long position = NO_TIME;

    private Cause cause = Cause.WATERMARK;
    private Call call = Call.RECORD;
    private long visibleWatermark;
    private long outputTime;

    /** Whether the current call is for {@link SilentChange}s only. */
    private boolean isSilent;

    /** The timers of the group that is being drained which have fired, and are set again afterwards. */
    private final List<Postponed> postponed = new ArrayList<>();

    /** For the keys of the group that is being drained, how many more timers each may set after the end of the input. */
    private final Map<Object, Long> timersLeft = new LinkedHashMap<>();

    private final Map<Irregularity, Irregularity.Tally> irregularities = new EnumMap<>(Irregularity.class);
    private long emitted;
    private long late;

    /** The reason why groups are being drained. */
    private enum Cause {
        WATERMARK,
        IDLENESS,
        END
    }

    private enum Call {
        RECORD,
        TIMER,
        END
    }

    private record Postponed(Object key, int hash, long time) {}

    ProcessOperator(
            ProcessDefinition definition,
            KeyedProcess<?, ?> function,
            int groups,
            StateBackend backend,
            Types types,
            Operator next) {
        super(definition.name(), groups, next);
        this.definition = definition;
        this.isOrdered = definition.isOrdered();
        this.firesTimersAtEnd = function.firesTimersAtEnd();
        this.builtIn = function instanceof BuiltInFunction own ? own : null;
        this.checksInput = builtIn != null
                && !builtIn.rowStates().isEmpty()
                && definition.inputs().getFirst().failures() != Failures.NEVER_SKIP;
        this.marks = definition.marks();
        this.setsMarks = isOrdered && !definition.treatsLate(Late.DROP);
        this.plausibleThrough =
                FutureLimits.plausibleAfter(NO_TIME, definition.surroundings().maxLead());
        this.backend = backend;
        this.layout = definition.layout(types);
        this.cursor = new Cursor(new ProcessGroup(HeapBackend.INSTANCE.newStore(layout)), types);
        this.views = new StateView[definition.states().size()];
        for (int column = 0; column < views.length; column++) {
            views[column] = StateView.of(definition, column, cursor);
        }
    }

    /** Returns the function that this operator calls. */
    public abstract KeyedProcess<?, ?> function();

    /** Passes a record to the function. */
    abstract void callRecord(int side, Object record);

    /** Passes the records of one key and timestamp to the function, and returns false if all of them were skipped. */
    abstract boolean callRecords(List<Object> lefts, List<Object> rights);

    abstract void callTimer(long time);

    abstract void callEnd();

    /** Returns the operator that receives the right input. This operator itself receives the watermarks of both. */
    public final Operator rightInput() {
        return new Terminal() {
            @Override
            public void record(Object key, int hash, Object value, long time) {
                if (admit(RIGHT, key, hash, value, time)) {
                    try {
                        callRecord(RIGHT, SilentChange.unwrap(value));
                    } catch (RuntimeException e) {
                        throw failureOnArrival(RIGHT, value, e);
                    }
                }
            }
        };
    }

    /** In time order a record is only buffered, so the store of its key is not needed yet. */
    @Override
    protected final GroupState keyedPart(ProcessGroup group) {
        return isOrdered ? group : group.store;
    }

    /** Takes a record, and returns whether the caller has to pass it to the function now. */
    final boolean admit(int side, Object key, int hash, Object record, long time) {
        isSilent = record instanceof SilentChange;
        if ((isOrdered || builtIn != null) && !examine(side, key, hash, SilentChange.unwrap(record), time)) {
            return false;
        }
        var group = writableState(key, hash);
        long reached = reached(group);
        if (isOrdered && time > reached) {
            if (checksInput && side == LEFT && inputClasses.add(record.getClass())) {
                declareEntry(ProcessDefinition.BUFFER, record);
            }
            group.store.select(key, hash);
            group.buffer(definition.bufferColumn(), side, record, time);
            return false;
        }
        if (time > group.latest && time <= plausibleThrough) {
            group.latest = time;
        }
        cursor.moveTo(group, key, hash, time);
        cursor.watermark = reached;
        begin(Call.RECORD, Math.max(reached, mark()), time);
        return !isOrdered || admitLate(side, record);
    }

    /** Checks a record before it is stored, and returns whether it has to be processed. */
    private boolean examine(int side, Object key, int hash, Object record, long time) {
        cursor.key = key;
        cursor.hash = hash;
        outputTime = time;
        try {
            Objects.requireNonNull(record, "a record must not be null: use an Optional for a missing value");
            return builtIn == null || builtIn.admit(side, record, this);
        } catch (Exception | Error e) {
            refuse(side, record, e);
            return false;
        }
    }

    /** Handles a record for which the function has thrown. By default it fails the job. */
    void refuse(int side, Object record, Throwable thrown) {
        throw failure(side, record, thrown);
    }

    final Failures failures(int side) {
        return definition.inputs().get(side).failures();
    }

    /** Returns {@code thrown}, to which the stage adds the record, unless it has to be marked as one that cannot be skipped. */
    final RuntimeException failureOnArrival(int side, Object record, RuntimeException thrown) {
        return failures(side) == Failures.NEVER_SKIP ? failure(side, record, thrown) : thrown;
    }

    final RecordFailure failure(int side, Object record, Throwable thrown) {
        var culprit = isOrdered ? this : null; // in arrival order, a keyed operator further on may have thrown
        boolean isSkippable = failures(side) != Failures.NEVER_SKIP;
        return RecordFailure.of(culprit, SilentChange.unwrap(record), thrown, isSkippable);
    }

    @Override
    public final void checkRow(StateSpec<?> state, Object row) {
        checkEntry(state.name(), null, row);
    }

    @Override
    public final void passOn(Object value) {
        emit(value);
    }

    private boolean admitLate(int side, Object record) {
        late++;
        return switch (definition.inputs().get(side).late()) {
            case DELIVER -> {
                report(Irregularity.DELIVERED, 1);
                yield true;
            }
            case DIVERT, DROP -> {
                reject(side, record);
                yield false;
            }
        };
    }

    @Override
    public final void late(int side, Object record) {
        if (cursor.updates instanceof UndoLog log) {
            log.runLater(() -> late(side, record));
        } else if (isOrdered) { // the record has been counted as delivered
            report(Irregularity.DELIVERED, -1);
            reject(side, record);
        } else {
            late++;
            reject(side, record);
        }
    }

    private void reject(int side, Object record) {
        if (definition.inputs().get(side).late() == Late.DIVERT) {
            emit(new LateRecord(record, side), cursor.time);
        } else {
            report(Irregularity.DROPPED, 1);
        }
    }

    @Override
    public final void reportUnknownRow() {
        report(Irregularity.UNKNOWN_ROW, 1);
    }

    private void report(Irregularity kind, long records) {
        irregularities.merge(kind, new Irregularity.Tally(records, time(), watermark), Irregularity.Tally::plus);
    }

    private void begin(Call kind, long callWatermark, long callOutputTime) {
        call = kind;
        visibleWatermark = callWatermark;
        outputTime = callOutputTime;
        if (definition.handlesEnd()) {
            cursor.store.clear(definition.endedColumn());
        }
    }

    /** Returns the watermark that a group has reached. */
    private long reached(ProcessGroup group) {
        return Math.max(watermark, group.watermark);
    }

    /** Returns the time up to which the current key has been processed ahead of the watermark, if it has. */
    private long mark() {
        return setsMarks ? marks.of(cursor.group) : NO_TIME;
    }

    @Override
    public final boolean approachWatermark(long time) {
        callsLeft = CALLS_PER_PORTION;
        cause = time == Long.MAX_VALUE ? Cause.END : Cause.WATERMARK;
        for (; drainedGroups < groupCount(); drainedGroups++) {
            var group = owned(drainedGroups);
            if (group != null && group.nextDue <= time && !group.isEmpty() && !advance(drainedGroups, time)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public final void watermark(long time) {
        while (approachWatermark(time)) {
            // Only the first such operator of a stage is approached in portions.
        }
        drainedGroups = 0;
        cause = Cause.WATERMARK;
        if (time > watermark && time < Long.MAX_VALUE) {
            watermark = time;
            plausibleThrough =
                    FutureLimits.plausibleAfter(time, definition.surroundings().maxLead());
        }
        if (time > lastForwarded) {
            lastForwarded = time;
            next.watermark(time);
        }
    }

    /** Does a group's work for a watermark, and returns false if the portion is used up first. */
    private boolean advance(int index, long time) {
        var group = changeable(index);
        boolean isDone = cause == Cause.END ? advanceToEnd(group) : advanceTo(group, time);
        if (isDone) {
            finishDrain(group);
        }
        return isDone;
    }

    private boolean advanceTo(ProcessGroup group, long time) {
        cursor.watermark = time;
        if (group.isRestored) {
            visitRestored(group, time);
        }
        if (!drain(group, time, time, time) || !sweep(group, time)) {
            return false;
        }
        if (isOrdered && group.mayHaveMarks) {
            marks.removeThrough(group, time);
        }
        group.watermark = Math.max(group.watermark, time);
        return true;
    }

    private void visitRestored(ProcessGroup group, long time) {
        var function = builtIn;
        if (function != null && function.visitsRestoredKeys()) {
            group.store.forEachKey((key, hash) -> {
                cursor.moveTo(group, key, hash, time);
                begin(Call.RECORD, time, time);
                function.onRestored(this);
            });
        }
        group.isRestored = false;
    }

    private boolean advanceToEnd(ProcessGroup group) {
        if (!drainAhead(group, Long.MAX_VALUE, firesTimersAtEnd ? Long.MAX_VALUE : reached(group))) {
            return false;
        }
        if (definition.handlesEnd()) {
            endKeys(group);
        }
        return true;
    }

    private boolean drainAhead(ProcessGroup group, long recordLimit, long timerLimit) {
        cursor.watermark = reached(group);
        if (group.latest > plausibleThrough) { // an earlier release has trusted every timestamp
            group.latest = reached(group);
        }
        return drain(group, recordLimit, timerLimit, reached(group));
    }

    /**
     * Passes a group's buffered records and timers to the function, and returns false if the portion is used up first.
     *
     * @param timerLimit the time of the last timer to fire. Ahead of the watermark, timers also fire up to the last
     *     plausible record
     * @param reached the watermark that timers see if the input is not ordered
     */
    private boolean drain(ProcessGroup group, long recordLimit, long timerLimit, long reached) {
        var store = group.store;
        boolean isAhead = cause != Cause.WATERMARK;
        for (; callsLeft > 0; callsLeft--) {
            var first = isOrdered ? store.firstTimer(definition.bufferColumn()) : null;
            var record = first != null && first.time() <= recordLimit ? first : null;
            if (isAhead && record != null && record.time() <= plausibleThrough) {
                group.latest = Math.max(group.latest, record.time());
            }
            var timer = store.firstTimer(definition.timerColumn());
            if (timer != null
                    && (timer.time() <= timerLimit || (isAhead && timer.time() <= group.latest))
                    && (record == null || timer.time() < record.time())) {
                fire(group, timer, reached);
            } else if (record != null) {
                deliver(group, record);
            } else {
                return true;
            }
        }
        return false;
    }

    private void finishDrain(ProcessGroup group) {
        position = NO_TIME;
        timersLeft.clear();
        for (var timer : postponed) {
            group.store.select(timer.key, timer.hash);
            group.store.addTimer(definition.timerColumn(), timer.time, 0, null);
        }
        postponed.clear();
        long due = Math.min(firstTime(group, definition.timerColumn()), firstTime(group, definition.sweepColumn()));
        if (isOrdered) {
            due = Math.min(due, firstTime(group, definition.bufferColumn()));
            due = group.mayHaveMarks ? Math.min(due, firstTime(group, marks.timerColumn())) : due;
        }
        group.nextDue = group.isRestored ? Long.MIN_VALUE : due;
    }

    private static long firstTime(ProcessGroup group, int column) {
        var first = group.store.firstTimer(column);
        return first == null ? Long.MAX_VALUE : first.time();
    }

    /** Passes {@code first} to the function, together with the other records of its key and timestamp. */
    private void deliver(ProcessGroup group, OrderedStore.Timer first) {
        var key = first.key();
        long time = first.time();
        cursor.moveTo(group, key, first.hash(), time);
        var record = first;
        isSilent = true;
        do {
            var value = record.value();
            if (value == null) {
                report(Irregularity.NULL, 1);
            } else {
                isSilent &= value instanceof SilentChange;
                batch.get(ProcessGroup.sideOf(record)).add(SilentChange.unwrap(value));
            }
            group.store.pollTimer(definition.bufferColumn());
            record = group.store.firstTimer(definition.bufferColumn());
        } while (record != null && record.time() == time && record.key().equals(key));
        position = time;
        long mark = mark();
        if (time <= mark) {
            reportOvertaken(LEFT);
            reportOvertaken(RIGHT);
        }
        begin(Call.RECORD, Math.max(time - 1, mark), time);
        if (callBatch(batch.get(LEFT), batch.get(RIGHT))) {
            raiseMark(group, time);
        }
    }

    private void reportOvertaken(int side) {
        int records = batch.get(side).size();
        if (records > 0 && (builtIn == null || !builtIn.toleratesOvertaking(side))) {
            late += records;
            report(Irregularity.OVERTAKEN, records);
        }
    }

    private boolean callBatch(List<Object> lefts, List<Object> rights) {
        sort(LEFT);
        sort(RIGHT);
        try {
            return (!lefts.isEmpty() || !rights.isEmpty()) && callRecords(lefts, rights);
        } catch (RuntimeException e) {
            int side = lefts.isEmpty() ? RIGHT : LEFT;
            var records = new ArrayList<>(rights);
            records.addAll(lefts);
            throw failure(side, records.size() == 1 ? records.getFirst() : records, e);
        } finally {
            lefts.clear();
            rights.clear();
        }
    }

    /**
     * Marks the current key if it has been processed ahead of the watermark. The end of the input leaves no mark that
     * only a tie could fall behind, since all rows of a finite table may have that timestamp.
     */
    private void raiseMark(ProcessGroup group, long time) {
        if (setsMarks
                && isAheadOfWatermark()
                && time <= group.latest
                && (cause == Cause.IDLENESS || time - 1 > reached(group))) {
            marks.raise(group, time);
        }
    }

    @SuppressWarnings("unchecked") // the typed streams guarantee that the records fit
    private void sort(int side) {
        var records = batch.get(side);
        Optional<Comparator<?>> tieBreak =
                records.size() > 1 ? definition.inputs().get(side).tieBreak() : Optional.empty();
        if (tieBreak.isPresent()) {
            try {
                records.sort((Comparator<Object>) tieBreak.get());
            } catch (RuntimeException e) {
                var failure = new IllegalStateException("the comparator of byTime(…) has thrown " + e, e);
                throw RecordFailure.of(this, records, failure, false);
            }
        }
    }

    private void fire(ProcessGroup group, OrderedStore.Timer timer, long reached) {
        long time = timer.time();
        cursor.moveTo(group, timer.key(), timer.hash(), time);
        group.store.pollTimer(definition.timerColumn());
        position = Math.max(time, Math.max(position, earliestOutput(group)));
        long mark = mark();
        long at = position < mark ? mark + 1 : position;
        int postponedBefore = postponed.size();
        isSilent = false;
        begin(Call.TIMER, isOrdered ? Math.min(at, Long.MAX_VALUE - 1) : reached, at);
        callTimer(time);
        if (postponed.size() == postponedBefore) {
            raiseMark(group, time);
        }
    }

    private long earliestOutput(ProcessGroup group) {
        return reached(group) == NO_TIME ? NO_TIME : reached(group) + 1;
    }

    /** Removes expired state, and returns false if the portion is used up first. */
    private boolean sweep(ProcessGroup group, long time) {
        for (; callsLeft > 0; callsLeft--) {
            var timer = group.store.firstTimer(definition.sweepColumn());
            if (timer == null || timer.time() > time) {
                return true;
            }
            long tag = timer.tag();
            cursor.moveTo(group, timer.key(), timer.hash(), timer.time());
            group.store.pollTimer(definition.sweepColumn());
            for (var view : views) {
                if (view.sweepTag() == tag) {
                    view.sweep();
                }
            }
            if (definition.handlesEnd() && !hasState()) {
                group.store.clear(definition.endedColumn());
            }
        }
        return false;
    }

    /**
     * Calls the function for the end of the input. The final watermark comes again after a recovery or a rescale, so keys
     * that keep their state are marked until the function is next called for them.
     */
    private void endKeys(ProcessGroup group) {
        long time = Math.max(Math.max(group.latest, position), earliestOutput(group));
        group.store.forEachKey((key, hash) -> {
            cursor.moveTo(group, key, hash, time);
            if (group.store.get(definition.endedColumn()) == null && hasState()) {
                isSilent = false;
                begin(Call.END, reached(group), time);
                callsLeft--;
                callEnd();
                if (hasState()) {
                    group.store.set(definition.endedColumn(), true);
                }
            }
        });
    }

    private boolean hasState() {
        for (var view : views) {
            if (!view.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Releases the buffered records if all inputs take late ones, since no watermark may come for a long time. The last
     * change of a slow table would otherwise be held back while the operators downstream go on without it.
     */
    @Override
    public final void idle() {
        if (setsMarks && !definition.treatsLate(Late.DIVERT)) {
            cause = Cause.IDLENESS;
            for (int index = 0; index < groupCount(); index++) {
                var group = owned(index);
                var first = group == null ? null : group.store.firstTimer(definition.bufferColumn());
                if (first != null && first.time() <= plausibleThrough) {
                    releaseAhead(changeable(index));
                }
            }
            cause = Cause.WATERMARK;
            next.endBatch();
        }
        next.idle();
    }

    private void releaseAhead(ProcessGroup group) {
        do {
            callsLeft = CALLS_PER_PORTION;
        } while (!drainAhead(group, plausibleThrough, reached(group)));
        finishDrain(group);
    }

    /** Timers do not fire if the input is ordered: the records that end the silence would have to come before them. */
    @Override
    public final long fireAfter(long silenceNanos) {
        long nextSilence = Long.MAX_VALUE;
        for (int index = 0; index < groupCount() && definition.firesWhenIdle() && watermark != NO_TIME; index++) {
            var group = owned(index);
            if (group != null) {
                long through = Math.min(EventTime.plus(watermark, silenceNanos), Long.MAX_VALUE - 1);
                if (firstTime(group, definition.timerColumn()) <= through) {
                    drainWhole(changeable(index), through);
                }
                long due = firstTime(group, definition.timerColumn());
                boolean isNever = due == Long.MAX_VALUE || due - watermark < 0;
                nextSilence = isNever ? nextSilence : Math.min(nextSilence, due - watermark);
            }
        }
        return nextSilence;
    }

    private void drainWhole(ProcessGroup group, long through) {
        cursor.watermark = reached(group);
        do {
            callsLeft = CALLS_PER_PORTION;
        } while (!drain(group, through, through, through));
        finishDrain(group);
    }

    @Override
    public final Object key() {
        return cursor.key;
    }

    @Override
    public final long time() {
        return definition.hasTimestamps() ? cursor.time : NO_TIME; // a source may have given its records times anyway
    }

    @Override
    public final long watermark() {
        return definition.hasTimestamps() ? visibleWatermark : NO_TIME;
    }

    @Override
    public final long inputWatermark() {
        return reached(cursor.group);
    }

    @Override
    public final long earliestOutputTime() {
        return EventTime.plus(Math.max(inputWatermark(), mark()), 1);
    }

    @Override
    public final boolean isAheadOfWatermark() {
        return cause != Cause.WATERMARK && cursor.time > inputWatermark();
    }

    @Override
    public final boolean isPlausible(long time) {
        return time <= plausibleThrough || time <= cursor.watermark;
    }

    @Override
    public final void reportOvertaken() {
        late++;
        report(Irregularity.OVERTAKEN, 1);
    }

    @Override
    public final boolean isCausedByEnd() {
        return cause == Cause.END;
    }

    @Override
    public final void emitIndependent(Object value, long time) {
        boolean wasSilent = isSilent;
        isSilent = false;
        emit(value, time);
        isSilent = wasSilent;
    }

    @Override
    public final void postponeTimer() {
        postponed.add(new Postponed(cursor.key, cursor.hash, cursor.time));
    }

    @Override
    public final boolean hasInputEnded() {
        return cause == Cause.END
                && call != Call.RECORD
                && (!isOrdered || cursor.store.firstTimer(definition.bufferColumn()) == null);
    }

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the view is of the kind of the specification
    public final <S> S state(StateSpec<S> spec) {
        for (var view : views) {
            if (view.spec == spec) {
                return (S) view;
            }
        }
        return (S) equalView(spec);
    }

    private StateView equalView(StateSpec<?> spec) {
        for (var view : views) {
            if (view.spec.equals(spec)) {
                return view;
            }
        }
        throw new IllegalArgumentException("\"" + name() + "\" uses the " + spec
                + ", which its function does not declare in that form: return the specification from states()");
    }

    @Override
    public final void setTimer(long time) {
        if (!definition.hasTimestamps()) {
            throw new IllegalStateException("\"" + name() + "\" sets a timer, but its records have no timestamps:"
                    + " call assignTimestamps(…) after every source that leads to it");
        }
        if (call == Call.END) {
            throw new IllegalStateException("\"" + name()
                    + "\" sets a timer in onEnd, after all timers have fired: do its work in onEnd itself");
        }
        if (call == Call.TIMER) {
            checkNextTimer(time);
        }
        cursor.addTimer(definition.timerColumn(), time, 0);
    }

    /** Rejects the timers that would keep the worker busy forever. */
    private void checkNextTimer(long time) {
        if (time <= cursor.time) {
            throw new IllegalArgumentException("\"" + name() + "\" sets a timer for " + EventTime.instant(time)
                    + " while the timer for " + EventTime.instant(cursor.time)
                    + " is firing, which could repeat forever: set it for a later time");
        }
        if (hasInputEnded()) {
            long left = timersLeft.computeIfAbsent(cursor.key, key -> MAX_TIMERS_AFTER_END + cursor.store.entryCount());
            if (left == 0) {
                throw new PermanentFailure(
                        name(),
                        "keeps setting timers for the key " + DisplayText.of(cursor.key)
                                + " after the end of the input, so the job would never end: set a periodic timer again"
                                + " only if context.hasInputEnded() is false");
            }
            timersLeft.put(cursor.key, left - 1);
        }
    }

    @Override
    public final void cancelTimer(long time) {
        cursor.updates.removeTimer(definition.timerColumn(), time, 0);
    }

    final long outputTime() {
        return outputTime;
    }

    /** Returns what the function has emitted in the form in which it is passed on. */
    final Object asOutput(Object value) {
        return isSilent && definition.surroundings().passesSilence() && !(value instanceof SilentChange)
                ? new SilentChange(value)
                : value;
    }

    /** Counts an output record, and returns the hash of its key. */
    final int countOutput() {
        emitted++;
        return cursor.hash;
    }

    /** Returns the states that the function declares, without the dropped ones. */
    public final List<StateSpec<?>> states() {
        return definition.states();
    }

    /**
     * Returns a reader of a key group that this operator has {@linkplain #read read} and does not own.
     *
     * @param snapshotWatermark the watermark of the snapshot, or {@link #NO_TIME} if it is not known
     */
    public final StateInspector inspect(GroupState group, long snapshotWatermark) {
        return new StateInspector(definition, (ProcessGroup) group, snapshotWatermark);
    }

    @Override
    protected final TypeCheck.Rows rows() {
        var states = new TreeSet<String>();
        if (builtIn != null) {
            builtIn.rowStates().forEach(spec -> states.add(spec.name()));
        }
        if (checksInput) {
            states.add(ProcessDefinition.BUFFER);
        }
        return new TypeCheck.Rows(states, definition.surroundings().mayMixTypes());
    }

    @Override
    protected final void opened(int index, ProcessGroup group) {
        cursor.expiries.clear();
    }

    /** A worker that joins may get records for the group before it gets a watermark. */
    @Override
    public final Optional<Object> handOver(int index, boolean isFirstForJoiner) {
        var released = release(index);
        released.map(ProcessGroup.class::cast).ifPresent(group -> group.watermark = reached(group));
        return released;
    }

    @Override
    public final boolean usesEventTime() {
        return definition.hasTimestamps();
    }

    @Override
    protected final ProcessGroup create() {
        return new ProcessGroup(backend.newStore(layout));
    }

    @Override
    public final ProcessGroup read(ValueReader in) {
        return readChanges(create(), in);
    }

    @Override
    protected final ProcessGroup readChanges(ProcessGroup group, ValueReader in) {
        group.read(in);
        return group;
    }

    @Override
    protected final void moveKeys(ProcessGroup from, KeyMove<ProcessGroup> move) {
        from.store.copyTo(new KeyMover(from, move));
    }

    @Override
    public final Optional<Notice> notice() {
        return notices().stream().findFirst();
    }

    @Override
    public final List<Notice> notices() {
        return irregularities.entrySet().stream()
                .filter(kind -> kind.getValue().count() > 0)
                .map(kind -> kind.getKey().notice(kind.getValue()))
                .toList();
    }

    @Override
    public final long recordsOut(long recordsIn) {
        return emitted;
    }

    @Override
    public final long lateRecords() {
        return late;
    }
}
