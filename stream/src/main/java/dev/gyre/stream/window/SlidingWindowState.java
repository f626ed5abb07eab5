package dev.gyre.stream.window;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.SlotTable;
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
    private final SliceGrid grid;
    private final SlotTable byKey;
    /** The keys that have slices, by the next window that needs them. */
    private final DueQueue<KeySlices> queue = new DueQueue<>();

    /** The accumulator of a key's records from {@code start} to {@code last} inclusive. */
    static final class Slice {
        final long start;
        final long last;
        Object accumulator;

        Slice(long start, long last, Object accumulator) {
            this.start = start;
            this.last = last;
            this.accumulator = accumulator;
        }
    }

    /** The slices of one key, of which there is at least one. */
    static final class KeySlices extends DueQueue.Entry {
        final Object key;
        final int hash;
        final TreeMap<Long, Slice> byStart = new TreeMap<>();
        /** The slice of the key's previous record, if that is known. */
        @Nullable Slice recent;

        /** The merged copies of all slices up to {@link #runningThrough}, or null. It is a cache, and is not stored. */
        @Nullable Object running;

        long runningThrough = Long.MIN_VALUE;

        KeySlices(Object key, int hash) {
            this.key = key;
            this.hash = hash;
        }
    }

    SlidingWindowState(StateBackend backend, long watermark, long lateness, SliceGrid grid) {
        super(backend, watermark, lateness, false);
        this.grid = grid;
        this.byKey = backend.newResidentTable();
    }

    @Override
    int size() {
        return super.size() + byKey.size();
    }

    @Override
    public long entryCount() {
        return super.entryCount() + byKey.size();
    }

    /** Returns the slices of a key, or null if it has none. */
    @Nullable KeySlices slicesOf(Object key, int hash) {
        return (KeySlices) byKey.get(key, hash);
    }

    /** Adds the slice that contains {@code time}, which the key must not have yet. */
    void addSlice(Object key, int hash, long time, Object accumulator) {
        var slices = slicesOf(key, hash);
        if (slices == null) {
            slices = new KeySlices(key, hash);
            byKey.put(key, hash, slices);
        }
        var slice = new Slice(grid.sliceStart(time), grid.sliceLast(time), accumulator);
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
            byKey.remove(byKey.find(slices.key, slices.hash));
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
        byKey.observeKeyTypes(keys);
        byKey.forEachEntry((key, hash, slices) ->
                ((KeySlices) slices).byStart.values().forEach(slice -> states.observe(slice.accumulator)));
    }

    @Override
    void writeEntries(ValueWriter out) {
        super.writeEntries(out);
        byKey.forEachEntry((key, hash, value) -> {
            var slices = ((KeySlices) value).byStart.values();
            out.write(null);
            out.write(key);
            out.write((long) slices.size());
            for (var slice : slices) {
                out.write(slice.start);
                out.write(slice.accumulator);
            }
        });
    }

    @Override
    void readEntry(ValueReader in) {
        if (in.read() instanceof Long start) {
            readPane(start, in);
            return;
        }
        var key = Objects.requireNonNull(in.read());
        int hash = KeyHash.of(key);
        long count = GroupStates.readLong(in);
        for (long i = 0; i < count; i++) {
            addSlice(key, hash, GroupStates.readLong(in), Objects.requireNonNull(in.read()));
        }
    }
}
