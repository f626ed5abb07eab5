package dev.gyre.stream.window;

import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.FrozenState;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.state.StoreLayout;
import dev.gyre.stream.state.StoreLayout.Column;
import dev.gyre.stream.state.StoreLayout.Shape;
import dev.gyre.stream.state.ValueFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sliding windows of one key group: the panes that it inherits, and the slices of each key. {@link SlidingWindows}
 * explains how they work together.
 *
 * <p>A stored entry is either a pane, or {@code true} followed by the store that has the slices. Before format 16, each key
 * with its slices was an entry of its own, which began with null.
 */
final class SlidingWindowState extends AlignedWindowState {
    private static final int SLICES = 0;

    /** The timers of the keys that have slices, at the next window that needs them. */
    private static final int DUE = 1;

    private final OrderedStore store;
    private final SliceGrid grid;

    /** The accumulator of a key's records from {@code start} to {@code last} inclusive. */
    static final class Slice {
        final long start;
        final long last;
        Object accumulator;

        /** Creates the slice that contains {@code time}. */
        Slice(SliceGrid grid, long time, Object accumulator) {
            this.start = grid.sliceStart(time);
            this.last = grid.sliceLast(time);
            this.accumulator = accumulator;
        }
    }

    /** The slices of one key, of which there is at least one. */
    static final class KeySlices extends KeyEntry {
        final TreeMap<Long, Slice> byStart = new TreeMap<>();
        /** The slice of the key's previous record, if that is known. */
        @Nullable Slice recent;

        /** The merged copies of all slices up to {@link #runningThrough}, or null. It is a cache, and is not stored. */
        @Nullable Object running;

        long runningThrough = Long.MIN_VALUE;

        /** The time of the key's timer, if it {@link #isScheduled}. */
        long dueAt;

        private boolean isScheduled;

        /** Returns the stored form: {@link #dueAt}, and then the start and the accumulator of each slice. */
        private List<Object> toList() {
            var list = new ArrayList<>();
            list.add(dueAt);
            byStart.values().forEach(slice -> Collections.addAll(list, slice.start, slice.accumulator));
            return list;
        }

        private static KeySlices fromList(List<?> list, SliceGrid grid) {
            var fields = list.iterator();
            var slices = new KeySlices();
            slices.dueAt = (Long) fields.next();
            slices.isScheduled = true;
            while (fields.hasNext()) {
                var slice = new Slice(grid, (Long) fields.next(), fields.next());
                slices.byStart.put(slice.start, slice);
            }
            return slices;
        }
    }

    SlidingWindowState(StateBackend backend, StoreLayout layout, long watermark, long lateness, SliceGrid grid) {
        super(backend, watermark, lateness, false);
        this.grid = grid;
        this.store = this.backend.newStore(layout);
    }

    static StoreLayout layout(String operator, SliceGrid grid, Types types) {
        var format = new ValueFormat(
                slices -> ((KeySlices) slices).toList(),
                list -> KeySlices.fromList((List<?>) list, grid),
                (slices, states) ->
                        ((KeySlices) slices).byStart.values().forEach(slice -> states.observe(slice.accumulator)));
        var columns = List.of(Column.ofInternal("slices", Shape.VALUE, format), Column.ofTimers("due"));
        return new StoreLayout(operator, columns, List.of(), types);
    }

    @Override
    boolean isDue(long time) {
        return super.isDue(time) || store.firstDue(DUE, time) != null;
    }

    @Override
    boolean hasNoEntries() {
        return super.hasNoEntries() && store.isEmpty();
    }

    @Override
    public long entryCount() {
        return super.entryCount() + store.valueCount();
    }

    @Override
    GroupState keyedPart() {
        return store;
    }

    /** Selects a key, and returns its slices or null if it has none. The caller must {@link #save} what it changes. */
    @Nullable KeySlices find(Object key, int hash) {
        store.select(key, hash);
        var slices = (KeySlices) store.get(SLICES);
        if (slices != null) {
            slices.belongsTo(key, hash);
        }
        return slices;
    }

    /** Stores the slices of the selected key. */
    void save(KeySlices slices) {
        store.set(SLICES, slices);
    }

    /** Returns empty slices for the selected key. The caller must then {@linkplain #addSlice add} one. */
    KeySlices addKey(Object key, int hash) {
        var slices = new KeySlices();
        slices.belongsTo(key, hash);
        return slices;
    }

    /** Adds the slice that contains {@code time}, which the key must not have yet. */
    void addSlice(KeySlices slices, long time, Object accumulator) {
        var slice = new Slice(grid, time, accumulator);
        slices.byStart.put(slice.start, slice);
        slices.recent = slice;
        if (slices.byStart.firstKey() == slice.start) {
            reschedule(slices, watermark);
        } else {
            save(slices);
        }
    }

    /** Saves a key with a timer for its first window that ends after {@code time}, or forgets it if it has no slices. */
    void reschedule(KeySlices slices, long time) {
        if (slices.isScheduled) {
            store.removeTimer(DUE, slices.dueAt, 0);
        }
        slices.isScheduled = !slices.byStart.isEmpty();
        if (slices.isScheduled) {
            slices.dueAt = grid.firstWindow(Math.max(slices.byStart.firstKey(), time + 1));
            store.addTimer(DUE, slices.dueAt, 0, null);
            save(slices);
        } else {
            store.clear(SLICES);
        }
    }

    /** Selects and returns the key whose next window is the earliest, if that ends at or before {@code time}. */
    @Nullable KeySlices firstDue(long time) {
        var due = store.firstDue(DUE, time);
        return due == null ? null : find(due.key(), due.hash());
    }

    @Override
    void forEachPart(Consumer<GroupState> action) {
        super.forEachPart(action);
        action.accept(store);
    }

    @Override
    public Optional<FrozenState> freeze() {
        return freezePanes(1)
                .map(panes -> panes.then(new FrozenState(List.of(true)))
                        .then(store.freeze().orElseThrow()));
    }

    @Override
    void writeContent(ValueWriter out) {
        out.write(paneCount() + (store.isEmpty() ? 0 : 1));
        writePanes(out);
        if (!store.isEmpty()) {
            out.write(true);
            store.write(out);
        }
    }

    @Override
    void readEntry(ValueReader in) {
        switch (in.read()) {
            case Long start -> readPane(start, in);
            case null -> readSlices(Objects.requireNonNull(in.read()), in);
            default -> store.readFrom(in);
        }
    }

    private void readSlices(Object key, ValueReader in) {
        store.select(key, KeyHash.of(key));
        var slices = new KeySlices();
        for (long left = GroupStates.readLong(in); left > 0; left--) {
            var slice = new Slice(grid, GroupStates.readLong(in), Objects.requireNonNull(in.read()));
            slices.byStart.put(slice.start, slice);
        }
        reschedule(slices, watermark);
    }
}
