package dev.gyre.stream.process;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.KeyedProcess;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.operator.IdleTimers;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.LateRecord;
import dev.gyre.stream.operator.NoticeSource;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.RecordFailure;
import dev.gyre.stream.operator.Terminal;
import dev.gyre.stream.process.ProcessDefinition.Late;
import dev.gyre.stream.state.DisplayText;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.state.StoreLayout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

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
 * <p><b>The end of the input is not the end of time.</b> It drains everything, since more input may never come. The
 * watermark stays where it was and no state expires, so a durable job that does read more input continues from there.
 */
public abstract class ProcessOperator extends KeyedStateOperator<ProcessGroup>
        implements ProcessContext<Object, Object>, LateOutput, IdleTimers, NoticeSource {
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
    private final StateBackend backend;
    private final StoreLayout layout;
    final Cursor cursor;
    private final StateView[] views;

    /** By input, the records of the current key and timestamp. */
    private final List<List<Object>> batch = List.of(new ArrayList<>(), new ArrayList<>());

    /** The last watermark for which all groups have been drained, other than the final one. */
    private long watermark = NO_TIME;

    private long lastForwarded = NO_TIME;

    /** The key groups below this one have been drained for the watermark that is being approached. */
    private int drainedGroups;

    private int callsLeft;

    /** The time of the latest call in the group that is being drained. */
    private long position = NO_TIME;

    private Call call = Call.RECORD;
    private long visibleWatermark;
    private long outputTime;

    /** For the keys of the group that is being drained, how many more timers each may set after the end of the input. */
    private final Map<Object, Long> timersLeft = new HashMap<>();

    private long emitted;
    private long late;
    private long dropped;
    private long lastDroppedTime;

    private enum Call {
        RECORD,
        TIMER,
        END
    }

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

    /** Passes the records of one key and timestamp to the function. */
    abstract void callRecords(List<Object> lefts, List<Object> rights);

    abstract void callTimer(long time);

    abstract void callEnd();

    /** Returns the operator that receives the right input. This operator itself receives the watermarks of both. */
    public final Operator rightInput() {
        return new Terminal() {
            @Override
            public void record(Object key, int hash, Object value, long time) {
                if (admit(RIGHT, key, hash, value, time)) {
                    callRecord(RIGHT, value);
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
        var group = writableState(key, hash);
        long reached = Math.max(watermark, group.watermark);
        group.latest = Math.max(group.latest, time);
        if (isOrdered && time > reached) {
            group.store.select(key, hash);
            group.buffer(definition.bufferColumn(), side, record, time);
            return false;
        }
        cursor.moveTo(group, key, hash, time);
        begin(Call.RECORD, reached, time);
        return !isOrdered || admitLate(side, record);
    }

    private boolean admitLate(int side, Object record) {
        if (definition.inputs().get(side).late() == Late.DELIVER) {
            late++;
            return true;
        }
        late(side, record);
        return false;
    }

    @Override
    public final void late(int side, Object record) {
        var treatment = definition.inputs().get(side).late();
        if (treatment != Late.DELIVER) { // a delivered record has been counted already
            late++;
        }
        if (treatment == Late.DIVERT) {
            emit(new LateRecord(record, side), cursor.time);
        } else {
            dropped++;
            lastDroppedTime = cursor.time;
        }
    }

    private void begin(Call kind, long callWatermark, long callOutputTime) {
        call = kind;
        visibleWatermark = callWatermark;
        outputTime = callOutputTime;
        if (definition.handlesEnd()) {
            cursor.store.clear(definition.endedColumn());
        }
    }

    @Override
    public final boolean approachWatermark(long time) {
        callsLeft = CALLS_PER_PORTION;
        cursor.isEnding = time == Long.MAX_VALUE;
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
        cursor.isEnding = false;
        watermark = time == Long.MAX_VALUE ? watermark : Math.max(watermark, time);
        if (time > lastForwarded) {
            lastForwarded = time;
            next.watermark(time);
        }
    }

    /** Does a group's work for a watermark, and returns false if the portion is used up first. */
    private boolean advance(int index, long time) {
        var group = changeable(index);
        boolean isEnd = time == Long.MAX_VALUE;
        long timerLimit = isEnd && !firesTimersAtEnd ? group.latest : time;
        if (!drain(group, time, timerLimit, isEnd ? Math.max(watermark, group.watermark) : time)
                || (!isEnd && !sweep(group, time))) {
            return false;
        }
        if (!isEnd) {
            group.watermark = Math.max(group.watermark, time);
        } else if (definition.handlesEnd()) {
            endKeys(group);
        }
        finishDrain(group);
        return true;
    }

    /**
     * Passes a group's buffered records and timers to the function, and returns false if the portion is used up first.
     *
     * @param reached the watermark that timers see if the input is not ordered
     */
    private boolean drain(ProcessGroup group, long recordLimit, long timerLimit, long reached) {
        var store = group.store;
        for (; callsLeft > 0; callsLeft--) {
            var record = isOrdered ? store.firstTimer(definition.bufferColumn()) : null;
            var timer = store.firstTimer(definition.timerColumn());
            if (record != null && record.time() <= recordLimit && (timer == null || record.time() <= timer.time())) {
                deliver(group, record);
            } else if (timer != null && timer.time() <= timerLimit) {
                fire(group, timer, reached);
            } else {
                return true;
            }
        }
        return false;
    }

    private void finishDrain(ProcessGroup group) {
        position = NO_TIME;
        timersLeft.clear();
        group.nextDue = Math.min(
                Math.min(firstTime(group, definition.timerColumn()), firstTime(group, definition.sweepColumn())),
                isOrdered ? firstTime(group, definition.bufferColumn()) : Long.MAX_VALUE);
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
        do {
            batch.get(ProcessGroup.sideOf(record)).add(Objects.requireNonNull(record.value()));
            group.store.pollTimer(definition.bufferColumn());
            record = group.store.firstTimer(definition.bufferColumn());
        } while (record != null && record.time() == time && record.key().equals(key));
        position = time;
        begin(Call.RECORD, time - 1, time);
        var lefts = batch.get(LEFT);
        var rights = batch.get(RIGHT);
        try {
            callRecords(sorted(LEFT), sorted(RIGHT));
        } catch (RuntimeException e) {
            throw lefts.size() + rights.size() == 1
                    ? RecordFailure.of(this, (lefts.isEmpty() ? rights : lefts).getFirst(), e)
                    : e;
        }
        lefts.clear();
        rights.clear();
    }

    @SuppressWarnings("unchecked") // the typed streams guarantee that the records fit
    private List<Object> sorted(int side) {
        var records = batch.get(side);
        if (records.size() > 1) {
            definition.inputs().get(side).tieBreak().ifPresent(order -> records.sort((Comparator<Object>) order));
        }
        return records;
    }

    private void fire(ProcessGroup group, OrderedStore.Timer timer, long reached) {
        long time = timer.time();
        cursor.moveTo(group, timer.key(), timer.hash(), time);
        group.store.pollTimer(definition.timerColumn());
        position = Math.max(time, Math.max(position, earliestOutput(group)));
        begin(Call.TIMER, isOrdered ? Math.min(position, Long.MAX_VALUE - 1) : reached, position);
        callTimer(time);
    }

    private long earliestOutput(ProcessGroup group) {
        long reached = Math.max(watermark, group.watermark);
        return reached == NO_TIME ? NO_TIME : reached + 1;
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
                begin(Call.END, Math.max(watermark, group.watermark), time);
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
     * Releases the buffered records if no input drops late ones, since no watermark may come for a long time. The last
     * change of a slow table would otherwise be held back while the operators downstream go on without it.
     */
    @Override
    public final void idle() {
        if (isOrdered && definition.inputs().stream().allMatch(input -> input.late() == Late.DELIVER)) {
            for (int index = 0; index < groupCount(); index++) {
                var group = owned(index);
                if (group != null && group.store.firstTimer(definition.bufferColumn()) != null) {
                    drainWhole(changeable(index), group.latest);
                    group.watermark = Math.max(group.watermark, group.latest);
                }
            }
            next.endBatch();
        }
        next.idle();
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
    public final boolean hasInputEnded() {
        return cursor.isEnding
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
     * Returns a copy of one state of a key: the value, a map in the order of its keys, or a list. The result is empty if
     * the key has none, or if it has expired.
     *
     * @param group a key group that this operator has {@linkplain #read read} and does not own
     * @param state the name of one of the {@link #states}
     * @param snapshotWatermark the watermark of the snapshot, or {@link #NO_TIME} if it is not known
     */
    public final Optional<Object> inspect(
            GroupState group, Object key, int hash, String state, long snapshotWatermark) {
        return viewOf(group, key, hash, state, snapshotWatermark).contents();
    }

    /** Returns the value of one entry of a map state; otherwise like {@link #inspect}. */
    public final Optional<Object> inspectEntry(
            GroupState group, Object key, int hash, String state, Object mapKey, long snapshotWatermark) {
        return ((MapView) viewOf(group, key, hash, state, snapshotWatermark)).get(mapKey);
    }

    private StateView viewOf(GroupState group, Object key, int hash, String state, long snapshotWatermark) {
        var stored = (ProcessGroup) group;
        var reader = new Cursor(stored, layout.types());
        reader.isEnding = true; // so that reading removes nothing
        reader.moveTo(stored, key, hash, Math.max(stored.watermark, snapshotWatermark));
        return StateView.of(definition, layout.indexOf(state), reader);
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
        return dropped == 0
                ? Optional.empty()
                : Optional.of(new Notice(
                        dropped,
                        "were late and were dropped, most recently one with timestamp "
                                + EventTime.instant(lastDroppedTime) + " at watermark " + EventTime.instant(watermark)
                                + ": wait longer with maxOutOfOrderness(…), or divert them with lateTo(…)"));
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
