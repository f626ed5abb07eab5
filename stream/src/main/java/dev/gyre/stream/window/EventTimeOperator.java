package dev.gyre.stream.window;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.LatePolicy;
import dev.gyre.stream.operator.LateRecord;
import dev.gyre.stream.operator.NoticeSource;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.UnexpectedLate;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.KeyMover;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.state.StoreGroup;
import dev.gyre.stream.state.StoreSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the operators for windows, which emit results as the watermark advances.
 *
 * <p><b>Output is never late.</b> Results are emitted before the watermark that triggered them is forwarded. With
 * allowed lateness, a result can still be updated afterwards, so the forwarded watermark lags by that lateness. If
 * only other windows read the results, the operator holds back its own watermark instead. It then accepts the same
 * records and forwards the same watermarks, but emits only final results.
 *
 * <p><b>The watermark is part of each key group's state.</b> A worker that receives a group from a snapshot or a
 * rescale thus knows how far the group had come. Late records stay late and no window fires twice, even if the new
 * owner's own watermark is lower.
 *
 * <p><b>The end of the input is not the end of time.</b> It arrives as a watermark of {@link Long#MAX_VALUE} and fires
 * everything that is open, since more input may never come. That watermark is not stored, so a durable job that does
 * read more input continues from the last real one. The windows that it cuts short stay in the state as <em>reported</em>
 * ones. They fire again only for the keys that get further records, with a whole result that replaces the first. If an
 * operator downstream would count both, that is a finding, and the second result covers only the new records.
 *
 * @param <G> the state of one key group
 */
public abstract class EventTimeOperator<G extends EventTimeOperator.TimedGroup> extends KeyedStateOperator<G>
        implements NoticeSource {
    private static final String FEEDS_UPDATES = "sends updates to another window, which counts them in addition to the"
            + " results that they replace: give that window an aggregation of its own, which then emits only final"
            + " results";

    /**
     * The key groups on the heap between two looks at the clock. With a million keys, they emit some ten thousand results.
     * Groups on disk are larger and slower, so each is a portion of its own.
     */
    private static final int GROUPS_PER_PORTION = 16;

    /** How long a window stays open after it has fired, in nanoseconds. */
    final long lateness;

    final StateBackend backend;

    /** How far this operator holds back the watermarks that it receives, in nanoseconds. */
    private final long delay;

    private final Readers readers;
    private final Set<Integer> divertedInputs;
    private final List<LatePolicy> latePolicies;
    private final UnexpectedLate unexpectedLate = new UnexpectedLate();
    private long watermark = NO_TIME;
    private long lastForwarded = NO_TIME;
    /** The key groups below this one have already processed the watermark that is being approached. */
    private int advancedGroups;

    /** The number of records passed on. Subclasses count their own. */
    long emitted;

    private long late;
    private long dropped;
    private @Nullable Dropped lastDropped;

    /** The finding about the first window whose result should have been replaced, but could not be. */
    private @Nullable Notice reopened;

    /** Whether the windows that are firing stay in the state as reported ones. */
    private boolean isReporting;

    /** An empty group that is as far in time as any that was re-keyed, so that nothing closed opens again. */
    private @Nullable G furthestMoved;

    /**
     * A dropped record, and the watermark that its key group had then.
     *
     * @param isAggregate whether it stands for several records, in which case its time is the last of their window
     */
    private record Dropped(long time, boolean isAggregate, long watermark) {
        String describe() {
            return (isAggregate
                            ? "one of the window up to " + EventTime.instant(time)
                            : "one with timestamp " + EventTime.instant(time))
                    + (watermark == NO_TIME ? "" : " at watermark " + EventTime.instant(watermark));
        }
    }

    /** The state of one key group. It is written as its watermark, followed by its content. */
    abstract static class TimedGroup implements GroupState {
        /** Stands in the place of the number of entries if a {@link StoreSection} follows instead of them. */
        static final long STORE = -1;

        /** The highest watermark that this group has processed, other than the final one. */
        long watermark;

        /**
         * Creates an empty group. Snapshots of format 1 may contain the final watermark, which is read as "unknown".
         */
        TimedGroup(long watermark) {
            this.watermark = watermark == Long.MAX_VALUE ? NO_TIME : watermark;
        }

        /** Sets the watermark to a higher one that is not the final one. */
        void raiseWatermark(long time) {
            watermark = time;
        }

        /** Moves all entries to the groups of their keys, while the state is re-keyed. By default they are in a store. */
        void moveKeys(KeyMove<? extends TimedGroup> move) {
            ((StoreGroup) this).store().copyTo(new KeyMover<>(move, destination -> ((StoreGroup) destination).store()));
        }

        /** Makes this group's time at least that of {@code other}, whose keys it may have received. */
        void catchUp(TimedGroup other) {
            watermark = Math.max(watermark, other.watermark);
        }

        /** Returns the part in which a record looks up its key. */
        GroupState keyedPart() {
            return this instanceof StoreGroup group ? group.store() : this;
        }

        /** Returns whether the watermark, which has just been raised to {@code time}, may fire or drop anything. */
        abstract boolean isDue(long time);

        /** Returns whether there are no windows and no keys. */
        abstract boolean hasNoEntries();

        /** Reads and adds one of a number of entries. */
        abstract void readEntry(ValueReader in);

        @Override
        public final boolean isEmpty() {
            return hasNoEntries() && watermark == NO_TIME;
        }

        @Override
        public final void write(ValueWriter out) {
            header().forEach(out::write);
            writeContent(out);
        }

        /** Returns the numbers that precede the content. */
        public final List<Long> header() {
            var numbers = new ArrayList<Long>();
            numbers.add(watermark);
            numbers.addAll(settings());
            if (this instanceof StoreGroup) {
                numbers.add(STORE);
            }
            return numbers;
        }

        /** Returns what a subclass has between the watermark and the content. */
        List<Long> settings() {
            return List.of();
        }

        /** Writes a store, or a number of entries and these. */
        abstract void writeContent(ValueWriter out);

        /** Reads what follows the watermark. */
        void readContent(ValueReader in) {
            long entries = GroupStates.readLong(in);
            if (entries == STORE && this instanceof StoreGroup group) {
                group.store().readFrom(in);
            }
            for (long i = 0; i < entries; i++) {
                readEntry(in);
            }
        }
    }

    /**
     * The settings common to all event-time operators.
     *
     * @param name the name under which the state is stored
     * @param lateness how long a window stays open after it has fired, in nanoseconds
     * @param divertedInputs the inputs whose late records are emitted as {@link LateRecord}s rather than dropped
     * @param latePolicies for each input, whether its other late records may be dropped
     * @param isOrderFree whether the application has declared that the order of the records does not matter
     * @param readers tells who reads the results; it may be asked only when the graph is complete
     */
    public record Settings(
            String name,
            long lateness,
            Set<Integer> divertedInputs,
            List<LatePolicy> latePolicies,
            boolean isOrderFree,
            Supplier<Readers> readers) {

        public boolean keepsLate() {
            return !divertedInputs.isEmpty();
        }
    }

    /** Whether the results go into window aggregations, which would add an update to the result that it replaces. */
    public enum Readers {
        /** Only sinks and tables read them, for which an update replaces its predecessor. */
        NO_WINDOWS,
        /** No window reads them, but another operator with state does. */
        OTHER_STATE,
        SOME_WINDOWS,
        ONLY_WINDOWS
    }

    EventTimeOperator(Settings settings, int groups, StateBackend backend, Operator next) {
        super(settings.name, groups, next);
        this.backend = backend;
        this.readers = settings.readers.get();
        this.delay = readers == Readers.ONLY_WINDOWS ? settings.lateness : 0;
        this.lateness = settings.lateness - delay;
        this.divertedInputs = settings.divertedInputs;
        this.latePolicies = settings.latePolicies;
    }

    /**
     * Emits what is due in a group at the watermark {@code time}, and drops what has expired. The group's own watermark
     * has already been raised, unless {@code time} is the final watermark.
     */
    abstract void advance(G group, long time);

    /** Checks that a group that was read fits this operator, and throws if not. */
    void check(G group) {}

    /** Creates the state of an empty group with the given watermark. */
    abstract G create(long watermark);

    @Override
    public final boolean usesEventTime() {
        return true;
    }

    @Override
    protected final G create() {
        return create(watermark);
    }

    @Override
    public final G read(ValueReader in) {
        var group = create(GroupStates.readLong(in));
        group.readContent(in);
        check(group);
        return group;
    }

    @Override
    protected final G readChanges(G group, ValueReader in) {
        group.watermark = GroupStates.readLong(in);
        group.readContent(in);
        check(group);
        return group;
    }

    @Override
    protected final GroupState keyedPart(G group) {
        return group.keyedPart();
    }

    @Override
    protected void moveKeys(G from, KeyMove<G> move) {
        if (furthestMoved == null) {
            furthestMoved = create(NO_TIME);
        }
        furthestMoved.catchUp(from);
        from.moveKeys(move);
    }

    @Override
    protected final void keysMoved(G group) {
        if (furthestMoved != null) {
            group.catchUp(furthestMoved);
        }
    }

    @Override
    public final boolean approachWatermark(long received) {
        int portion = backend instanceof HeapBackend ? GROUPS_PER_PORTION : 1;
        advanceGroups(Math.min(advancedGroups + portion, groupCount()), delayed(received));
        return advancedGroups < groupCount();
    }

    private long delayed(long received) {
        return received == Long.MAX_VALUE ? received : EventTime.minus(received, delay);
    }

    /** Advances the groups below {@code to} that have not seen the current watermark yet. */
    private void advanceGroups(int to, long time) {
        boolean isEnd = time == Long.MAX_VALUE;
        isReporting = isEnd && preparesNextRun();
        watermark = isEnd ? watermark : Math.max(watermark, time);
        for (int index = advancedGroups; index < to; index++) {
            var group = owned(index);
            if (group != null && time > group.watermark) {
                beforeWatermark(index);
                if (!isEnd) {
                    group.raiseWatermark(time);
                }
                advance(isEnd || group.isDue(time) ? changeable(index) : group, time);
            }
        }
        advancedGroups = to;
    }

    @Override
    public void watermark(long received) {
        long time = delayed(received);
        advanceGroups(groupCount(), time);
        advancedGroups = 0;
        long forwarded = time == Long.MAX_VALUE ? time : EventTime.minus(time, lateness);
        if (forwarded > lastForwarded) {
            lastForwarded = forwarded;
            next.watermark(forwarded);
        }
    }

    /** Returns whether further records may be added to a window that is firing. */
    final boolean mayChange() {
        return lateness > 0 || isReporting;
    }

    /** Returns whether a second result of a window is harmless, or the application has asked for such results. */
    final boolean mayUpdate() {
        return readers == Readers.NO_WINDOWS || lateness > 0;
    }

    /** Returns the accumulator of a reported window's next result. */
    final Object updated(
            AlignedWindowState.Pane pane, Aggregate<?, Object, ?> aggregate, Object reported, Object added) {
        if (mayUpdate()) {
            return aggregate.merge(reported, added);
        }
        cannotUpdate(pane.start, pane.last);
        return added;
    }

    /** Counts as a finding that a reported window has further records, although its result cannot be replaced. */
    final void cannotUpdate(long start, long last) {
        reportReopened(
                start,
                last,
                mayUpdate()
                        ? "they join it with another session or move its start, so no result could replace it"
                        : "the operators after it would count both that result and its update");
    }

    /** Checks that a window which is firing has not lost the records of an earlier run. Those may be {@code reach} before its start. */
    final void checkWhole(long start, long last, long reach) {
        var discarded = discardedWindows();
        if (last > delayed(discarded.watermark()) && EventTime.minus(start, reach) <= discarded.latest()) {
            reportReopened(
                    start, last, "that run has not kept its windows, so a second result covers only the new records");
        }
    }

    private void reportReopened(long start, long last, String reason) {
        if (reopened == null) {
            reopened = new Notice(
                    0,
                    OperatorProblem.WINDOWS_REOPENED.problem(
                            "has further records for the window from "
                                    + EventTime.instant(start) + " to " + EventTime.instant(EventTime.plus(last, 1))
                                    + ", which fired when the input of an earlier run ended, and " + reason
                                    + ". For input that grows, let the source follow it, and end each run with stopWhenCaughtUp()"));
        }
    }

    /** Diverts or drops a late record of the only input. */
    final void handleLate(G group, Object key, int hash, Object value, long time) {
        handleLate(group, 0, key, hash, value, time);
    }

    /** Diverts or drops a late record of the given input. */
    final void handleLate(G group, int side, Object key, int hash, Object value, long time) {
        long records = value instanceof PreAggregatedValue partial ? partial.records() : 1;
        late += records;
        if (divertedInputs.contains(side)) {
            emitted++;
            next.record(key, hash, new LateRecord(value, side), time);
        } else if (latePolicies.get(side).isAccepted()) {
            dropped += records;
            lastDropped = new Dropped(time, value instanceof PreAggregatedValue, group.watermark);
        } else if (value instanceof PreAggregatedValue) {
            unexpectedLate.addAggregated(records, time);
        } else {
            unexpectedLate.add(latePolicies.get(side), records, time, group.watermark);
        }
    }

    /**
     * Returns whether a record whose last window is open may be added to its open windows. If it has missed its first one, it
     * has to be diverted instead, or is a finding unless the program accepts that loss.
     */
    final boolean admits(WindowGroup group, Windows.Aligned windows, int side, long time) {
        if (time > group.watermark) {
            return true;
        }
        long untilLatestEnd = windows.size() - 1 - Math.floorMod(time, windows.slide());
        if (!group.isClosed(EventTime.plus(time, untilLatestEnd % windows.slide()))) {
            return true;
        }
        if (!latePolicies.get(side).isAccepted()) {
            late++;
            unexpectedLate.add(latePolicies.get(side), 1, time, group.watermark);
        }
        return !divertedInputs.contains(side);
    }

    private Optional<Notice> droppedNotice() {
        if (lastDropped == null) {
            return Optional.empty();
        }
        return Optional.of(
                new Notice(
                        dropped,
                        OperatorProblem.LATE_RECORDS_DROPPED.problem(
                                "were late and were dropped, most recently " + lastDropped.describe()
                                        + ": wait longer with maxOutOfOrderness(…) or allowedLateness(…), or divert them with lateTo(…)")));
    }

    @Override
    public List<Notice> notices() {
        var all = new ArrayList<>(unexpectedLate.notice().stream().toList());
        droppedNotice().ifPresent(all::add);
        if (reopened != null) {
            all.add(reopened);
        }
        if (lateness > 0 && readers == Readers.SOME_WINDOWS) {
            all.add(new Notice(0, OperatorProblem.WINDOW_COUNTS_UPDATES.problem(FEEDS_UPDATES)));
        }
        return all;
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
