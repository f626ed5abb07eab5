package dev.gyre.stream.window;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.DueQueue;
import dev.gyre.stream.state.DueTable;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.StateBackend;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sliding windows of one key group: the panes that it inherits, and the slices of each key. {@link SlidingWindows}
 * explains how they work together.
 *
 * <p>A stored entry is either a pane, or null followed by a key and its slices.
 */
final class SlidingWindowState extends AlignedWindowState {
    final DueTable<KeySlices> byKey;

    private final SliceGrid grid;
    /** The keys that have slices, by the next window that needs them. */
    private final DueQueue<KeySlices> queue;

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
    static final class KeySlices extends DueTable.Entry {
        final TreeMap<Long, Slice> byStart = new TreeMap<>();
        /** The slice of the key's previous record, if that is known. */
        @Nullable Slice recent;

        /** The merged copies of all slices up to {@link #runningThrough}, or null. It is a cache, and is not stored. */
        @Nullable Object running;

        long runningThrough = Long.MIN_VALUE;

        KeySlices(Object key, int hash) {
            super(key, hash);
        }
    }

    private record SlicesFormat(SliceGrid grid) implements DueTable.Format<KeySlices> {
        @Override
        public void write(KeySlices slices, ValueWriter out) {
            out.write(null);
            out.write(slices.key);
            out.write((long) slices.byStart.size());
            for (var slice : slices.byStart.values()) {
                out.write(slice.start);
                out.write(slice.accumulator);
            }
        }

        @Override
        public KeySlices read(ValueReader in) {
            in.read();
            return readFromKey(in);
        }

        /** Reads the rest of an entry, after the null with which it begins. */
        KeySlices readFromKey(ValueReader in) {
            var key = Objects.requireNonNull(in.read());
            var slices = new KeySlices(key, KeyHash.of(key));
            for (long left = GroupStates.readLong(in); left > 0; left--) {
                var slice = new Slice(grid, GroupStates.readLong(in), Objects.requireNonNull(in.read()));
                slices.byStart.put(slice.start, slice);
            }
            return slices;
        }

        @Override
        public void observe(KeySlices slices, ObservedTypes states) {
            slices.byStart.values().forEach(slice -> states.observe(slice.accumulator));
        }
    }

    SlidingWindowState(StateBackend backend, long watermark, long lateness, SliceGrid grid) {
        super(backend, watermark, lateness, false);
        this.grid = grid;
        this.byKey = this.backend.newDueTable(new SlicesFormat(grid));
        this.queue = byKey.newQueue();
    }

    @Override
    int size() {
        return super.size() + byKey.size();
    }

    @Override
    public long entryCount() {
        return super.entryCount() + byKey.size();
    }

    /** Adds a key that has no slices. The caller must then {@linkplain #addSlice add} one. */
    KeySlices addKey(Object key, int hash) {
        var slices = new KeySlices(key, hash);
        byKey.add(slices);
        return slices;
    }

    /** Adds the slice that contains {@code time}, which the key must not have yet. */
    void addSlice(KeySlices slices, long time, Object accumulator) {
        var slice = new Slice(grid, time, accumulator);
        slices.byStart.put(slice.start, slice);
        slices.recent = slice;
        if (slices.byStart.firstKey() == slice.start) {
            reschedule(slices, watermark);
        }
    }

    /** Queues a key for its first window that ends after {@code time}, or forgets it if it has no slices left. */
    void reschedule(KeySlices slices, long time) {
        if (slices.byStart.isEmpty()) {
            queue.remove(slices);
            byKey.remove(slices);
        } else {
            queue.schedule(slices, grid.firstWindow(Math.max(slices.byStart.firstKey(), time + 1)));
        }
    }

    /** Returns the key whose next window is the earliest, if that ends at or before {@code time}, or else null. */
    @Nullable KeySlices firstDue(long time) {
        return queue.firstDue(time);
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        super.observeTypes(keys, states);
        byKey.observeTypes(keys, states);
    }

    @Override
    public void discard() {
        super.discard();
        byKey.discard();
    }

    @Override
    void writeEntries(ValueWriter out) {
        super.writeEntries(out);
        byKey.write(out);
    }

    @Override
    void readEntry(ValueReader in) {
        if (in.read() instanceof Long start) {
            readPane(start, in);
            return;
        }
        var slices = new SlicesFormat(grid).readFromKey(in);
        byKey.add(slices);
        reschedule(slices, watermark);
    }
}
