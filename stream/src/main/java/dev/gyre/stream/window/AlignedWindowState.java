package dev.gyre.stream.window;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Spans;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.state.FrozenState;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.state.StateTable;
import dev.gyre.stream.state.ValueFormat;
import dev.gyre.stream.state.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The open aligned windows of one key group. Each window is a {@link Pane} with a table of accumulators by key.
 *
 * <p>Records arrive roughly in timestamp order, so a record usually belongs to the same windows as the one before.
 * Those windows are cached in {@link #selected}, together with the range of timestamps for which the selection holds,
 * and a record then costs two comparisons and one table lookup. Any other window is found in logarithmic time, and a
 * watermark visits only the windows that it fires or closes.
 */
sealed class AlignedWindowState extends WindowGroup permits SlidingWindowState {
    private static final Pane[] NONE = new Pane[0];

    /** The number of windows in {@link #recent}: enough for ordinary disorder, and few enough to scan. */
    private static final int RECENT = 8;

    /**
     * The range of timestamps, inclusive, that belong to exactly the {@link #selected} windows. It is initially empty.
     */
    long selectedFrom = Long.MAX_VALUE;

    long selectedTo = Long.MIN_VALUE;
    Pane[] selected = NONE;
    /**
     * The table of the selected window if there is just one and it has not fired. This saves two loads in the common
     * case.
     */
    @Nullable StateTable onlyTable;

    /** The consecutive windows that were selected last, among which records that are out of order alternate. */
    private final List<Pane> recent = new ArrayList<>(0);

    /** The windows that have yet to fire. */
    private final TreeMap<Bounds, Pane> pending = new TreeMap<>();

    /** The windows that have fired, and stay open for the allowed lateness. */
    private final TreeMap<Bounds, Pane> fired = new TreeMap<>();

    /**
     * The windows that only the end of the input has fired. Further records go to a pending window with the same bounds,
     * which is merged into this one when it fires, so that the other keys are not emitted again.
     */
    private final TreeMap<Bounds, Pane> reported = new TreeMap<>();

    /** Whether the accumulators are {@link WindowJoinBuffer}s rather than values of a user's type. */
    private final boolean isOfJoin;

    /** The backend of this group, from which all its tables must come. */
    final StateBackend backend;

    private @Nullable Workspace workspace;

    /** Whether a window has fired or has been dropped since this group was last frozen, which changes cannot express. */
    private boolean isRestructured;

    /** The lowest watermark that may fire or close a window. It spares most watermarks a look at the trees. */
    private long dueAt = Long.MIN_VALUE;

    /** Orders by end and then by start, since clamping at the limits of {@code long} can give windows the same end. */
    private record Bounds(long start, long last) implements Comparable<Bounds> {
        @Override
        public int compareTo(Bounds other) {
            return last == other.last ? Long.compare(start, other.start) : Long.compare(last, other.last);
        }
    }

    /** One window, from {@code start} to {@code last} inclusive. It fires when the watermark reaches {@code last}. */
    static final class Pane {
        final long start;
        final long last;
        final StateTable table;
        /** The selection that consists of this window. */
        private final Pane[] alone = {this};

        boolean isFired;

        Pane(long start, long last, StateTable table) {
            this.start = start;
            this.last = last;
            this.table = table;
        }

        /** Returns the exclusive end, clamped to the range of {@code long}. */
        long end() {
            return EventTime.plus(last, 1);
        }
    }

    /**
     * The receiver of firing windows. Operators implement it themselves, since their specialised copies cannot use
     * lambdas.
     */
    interface Listener {
        /** Emits the result of one key in a window. */
        void fire(Pane pane, Object key, int hash, Object accumulator);

        /** Emits what further records add to the reported result of a key, and returns the accumulator to keep. */
        Object fireAgain(Pane pane, Object key, int hash, Object reported, Object added);

        /** Returns whether to keep the windows that only the end of the input fires. */
        boolean preparesNextRun();
    }

    AlignedWindowState(StateBackend backend, long watermark, long lateness, boolean isOfJoin) {
        super(watermark, lateness);
        this.backend = backend.forGroup();
        this.isOfJoin = isOfJoin;
    }

    @Override
    boolean isDue(long time) {
        return time >= dueAt
                && (hasPendingThrough(time)
                        || firstEnd(reported) <= time
                        || (!fired.isEmpty() && isClosed(fired.firstKey().last)));
    }

    @Override
    boolean hasNoEntries() {
        return paneCount() == 0;
    }

    final long paneCount() {
        return (long) pending.size() + fired.size() + reported.size();
    }

    @Override
    public long entryCount() {
        return entries(pending.values()) + entries(fired.values()) + entries(reported.values());
    }

    private static long entries(Iterable<Pane> panes) {
        long entries = 0;
        for (var pane : panes) {
            entries += pane.table.size();
        }
        return entries;
    }

    /**
     * Selects the windows that contain {@code time} and are not yet closed, creating them as needed. The selection is
     * empty if the time is late for all of them.
     */
    final void select(long time, Windows.Aligned windows) {
        if (windows.size() != windows.slide()) {
            selectOverlapping(time, windows);
        } else if (!selectRecent(time)) {
            long sinceStart = Math.floorMod(time, windows.size());
            selectOnly(EventTime.minus(time, sinceStart), EventTime.plus(time, windows.size() - 1 - sinceStart));
        }
    }

    private void selectOverlapping(long time, Windows.Aligned windows) {
        long slide = windows.slide();
        long sinceLatestStart = Math.floorMod(time, slide);
        long overlap = (windows.size() - 1 - sinceLatestStart) / slide; // the number of earlier windows
        long untilEarliestEnd = windows.size() - 1 - sinceLatestStart - overlap * slide;
        selectedFrom = EventTime.minus(time, Math.min(sinceLatestStart, slide - 1 - untilEarliestEnd));
        selectedTo = EventTime.plus(time, Math.min(slide - 1 - sinceLatestStart, untilEarliestEnd));
        var found = new ArrayList<Pane>();
        for (long i = overlap; i >= 0; i--) {
            long sinceStart = sinceLatestStart + i * slide;
            long last = EventTime.plus(time, windows.size() - 1 - sinceStart);
            if (!isClosed(last)) {
                found.add(pane(EventTime.minus(time, sinceStart), last));
            }
        }
        selected = found.toArray(Pane[]::new);
        onlyTable = selected.length == 1 && !selected[0].isFired ? selected[0].table : null;
    }

    /** Selects the one window of {@code spans} that contains {@code time}, unless it is closed. */
    final void select(long time, Spans spans) {
        if (selectRecent(time)) {
            return;
        }
        long start = spans.start(time);
        long last = spans.end(time) - 1;
        if (start > time || last < time) {
            throw new IllegalArgumentException(spans + " returned the window from " + EventTime.instant(start)
                    + " to " + EventTime.instant(last) + " for " + EventTime.instant(time)
                    + ": Spans must return a window that contains the given time");
        }
        selectOnly(start, last);
    }

    /** Selects the window of {@code time} if it is among the recent ones, and returns whether it is. */
    private boolean selectRecent(long time) {
        for (int i = recent.size() - 1; i >= 0; i--) {
            var pane = recent.get(i);
            if (time >= pane.start && time <= pane.last) {
                selectOnly(pane);
                return true;
            }
        }
        return false;
    }

    private void selectOnly(long start, long last) {
        if (isClosed(last)) {
            selectedFrom = start;
            selectedTo = last;
            selected = NONE;
            onlyTable = null;
            return;
        }
        if (recent.size() == RECENT) {
            recent.removeFirst();
        }
        var pane = pane(start, last);
        recent.add(pane);
        selectOnly(pane);
    }

    private void selectOnly(Pane pane) {
        selectedFrom = pane.start;
        selectedTo = pane.last;
        selected = pane.alone;
        onlyTable = pane.isFired ? null : pane.table;
    }

    private StateTable newTable() {
        var table = backend.newTable(isOfJoin ? WindowJoinBuffer.FORMAT : ValueFormat.IDENTITY);
        if (workspace != null) {
            table.attach(workspace);
        }
        return table;
    }

    /** Returns a window that is not closed, creating it if necessary. */
    final Pane pane(long start, long last) {
        // After re-keying, a window from a group that was behind may have ended without having fired.
        var bounds = new Bounds(start, last);
        boolean isOverdue = pending.containsKey(bounds) || reported.containsKey(bounds);
        return pane(start, last, hasEnded(last) && !isOverdue ? fired : pending);
    }

    /** Returns a window that has yet to fire, even if the watermark that will fire it is being processed. */
    final Pane pendingPane(long start, long last) {
        return pane(start, last, pending);
    }

    @SuppressWarnings("ReferenceEquality") // tells the trees apart
    private Pane pane(long start, long last, SortedMap<Bounds, Pane> panes) {
        dueAt = Long.MIN_VALUE;
        var bounds = new Bounds(start, last);
        var pane = panes.get(bounds);
        if (pane == null) {
            pane = new Pane(start, last, newTable());
            pane.isFired = panes != pending;
            panes.put(bounds, pane);
        }
        return pane;
    }

    /** Returns whether a window that ends at or before {@code time} has yet to fire. */
    final boolean hasPendingThrough(long time) {
        return !pending.isEmpty() && pending.firstKey().last <= time;
    }

    final boolean hasReported() {
        return !reported.isEmpty();
    }

    private static long firstEnd(SortedMap<Bounds, Pane> panes) {
        return panes.isEmpty() ? Long.MAX_VALUE : panes.firstKey().last;
    }

    /**
     * Fires, in order, the windows that end at or before the watermark {@code time}, and drops those that are closed.
     * The final watermark closes no window, in case the job later reads more input.
     */
    final void advance(long time, Listener listener) {
        if (time < dueAt) {
            return;
        }
        while (!fired.isEmpty() && isClosed(fired.firstKey().last)) {
            fired.pollFirstEntry().getValue().table.discard();
            isRestructured = true;
            deselect();
        }
        while (hasPendingThrough(time)) {
            var first = pending.pollFirstEntry();
            var pane = first.getValue();
            pane.isFired = true;
            var earlier = reported.remove(first.getKey());
            if (earlier == null) {
                pane.table.forEachEntry((key, hash, accumulator) -> listener.fire(pane, key, hash, accumulator));
            } else {
                fireAgain(earlier, pane, listener);
            }
            retain(first.getKey(), earlier == null ? pane : earlier, listener);
            deselect();
        }
        while (hasReported() && firstEnd(reported) <= Math.min(time, watermark)) {
            var first = reported.pollFirstEntry();
            retain(first.getKey(), first.getValue(), listener);
        }
        dueAt = fired.isEmpty() ? Math.min(firstEnd(pending), firstEnd(reported)) : Long.MIN_VALUE;
    }

    /** Fires the keys that have further records in a reported window, and moves those records there. */
    private static void fireAgain(Pane earlier, Pane added, Listener listener) {
        added.table.forEachEntry((key, hash, accumulator) -> {
            var before = earlier.table.select(key, hash);
            if (before == null) {
                listener.fire(earlier, key, hash, accumulator);
            }
            earlier.table.put(
                    key,
                    hash,
                    before == null ? accumulator : listener.fireAgain(earlier, key, hash, before, accumulator));
        });
        added.table.discard();
    }

    /** Keeps a window that has fired if further records may be added to it, and otherwise drops it. */
    private void retain(Bounds bounds, Pane pane, Listener listener) {
        isRestructured = true;
        if (hasEnded(pane.last) && !isClosed(pane.last)) {
            fired.put(bounds, pane);
        } else if (!hasEnded(pane.last) && listener.preparesNextRun()) {
            reported.put(bounds, pane);
        } else {
            pane.table.discard();
        }
    }

    private void deselect() {
        recent.clear();
        selectedFrom = Long.MAX_VALUE;
        selectedTo = Long.MIN_VALUE;
        selected = NONE;
        onlyTable = null;
    }

    /** Passes each table and store of this group to {@code action}. */
    void forEachPart(Consumer<GroupState> action) {
        forEachPane(pane -> action.accept(pane.table));
    }

    private void forEachPane(Consumer<Pane> action) {
        fired.values().forEach(action);
        reported.values().forEach(action);
        pending.values().forEach(action);
    }

    /**
     * Checks restored windows, for changes that a snapshot's manifest does not show.
     *
     * @throws PermanentFailure if one of them is not a window of {@code assigner}
     */
    final void checkBounds(WindowAssigner assigner, String operator) {
        forEachPane(pane -> {
            if (!assigner.isWindow(pane.start, pane.last)) {
                throw new PermanentFailure(
                        operator,
                        "has a stored window from " + EventTime.instant(pane.start)
                                + " to " + EventTime.instant(pane.end())
                                + ", which is not one of the program's windows ("
                                + assigner
                                + "): restore the old definition, or rename the operator and call flow.dropState(\""
                                + operator + "\")");
            }
        });
    }

    @Override
    final void moveKeys(KeyMove<? extends EventTimeOperator.TimedGroup> move) {
        forEachPane(pane -> {
            pane.table.forEachEntry((key, hash, accumulator) -> {
                if (move.destination(hash) instanceof AlignedWindowState to) {
                    var table =
                            (isReported(pane) ? to.pane(pane.start, pane.last, to.reported) : to.paneLike(pane)).table;
                    if (table.select(key, hash) != null) {
                        throw move.collision(key);
                    }
                    table.set(accumulator);
                }
            });
            pane.table.discard();
        });
    }

    private boolean isReported(Pane pane) {
        return pane.isFired && !hasEnded(pane.last);
    }

    /** Returns the window with the bounds of another group's. It counts as fired only if it has for all its keys. */
    private Pane paneLike(Pane other) {
        var bounds = new Bounds(other.start, other.last);
        if (!other.isFired && fired.containsKey(bounds)) {
            var pane = Objects.requireNonNull(fired.remove(bounds));
            pane.isFired = false;
            pending.put(bounds, pane);
        }
        return pane(other.start, other.last, other.isFired && !pending.containsKey(bounds) ? fired : pending);
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        forEachPart(part -> part.observeTypes(keys, states));
    }

    @Override
    public void attach(Workspace next) {
        workspace = next;
        forEachPart(part -> part.attach(next));
    }

    @Override
    public Optional<FrozenState> freeze() {
        return freezePanes(0);
    }

    /** Freezes the header and the windows, after which the caller has to add a number of further entries. */
    final Optional<FrozenState> freezePanes(int furtherEntries) {
        if (!(backend instanceof HeapBackend)) {
            return Optional.empty();
        }
        var view = new FrozenState(header()).then(new FrozenState(List.of(paneCount() + furtherEntries)));
        forEachPane(pane -> view.then(new FrozenState(List.of(pane.start, pane.last, pane.isFired)))
                .then(pane.table.freeze().orElseThrow()));
        view.markChanged();
        if (isRestructured) {
            view.markRestructured();
        }
        isRestructured = false;
        return Optional.of(view);
    }

    @Override
    public long bytesOnDisk() {
        var sizes = LongStream.builder();
        forEachPart(part -> sizes.add(part.bytesOnDisk()));
        return sizes.build().sum();
    }

    @Override
    public void trimCache() {
        forEachPart(GroupState::trimCache);
    }

    @Override
    public void discard() {
        forEachPart(GroupState::discard);
    }

    @Override
    void writeContent(ValueWriter out) {
        out.write(paneCount());
        writePanes(out);
    }

    final void writePanes(ValueWriter out) {
        forEachPane(pane -> {
            out.write(pane.start);
            out.write(pane.last);
            out.write(pane.isFired);
            pane.table.write(out);
        });
    }

    @Override
    void readEntry(ValueReader in) {
        readPane(GroupStates.readLong(in), in);
    }

    /** Reads the rest of a window's entry, after its start. */
    final void readPane(long start, ValueReader in) {
        long last = GroupStates.readLong(in);
        boolean isFired = (Boolean) Objects.requireNonNull(in.read());
        pane(start, last, !isFired ? pending : hasEnded(last) ? fired : reported)
                .table
                .readFrom(in);
    }
}
