package dev.gyre.core.loop;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A binary heap in an array whose entries know their places, so that one can be taken out from its midst. Timers of calls are
 * set at the end and nearly always taken out unfired: the first costs one comparison here, and neither allocates.
 *
 * @param <E> what is in it
 */
public final class TimerHeap<E extends TimerHeap.Entry> {
    /** Something with a place in a heap: by its deadline, and among equals by when it was added. */
    public abstract static class Entry {
        private int place = -1;
        private long deadline;
        private long sequence;

        /** The deadline with which it was added last. */
        public final long deadline() {
            return deadline;
        }

        /** Returns whether it is in a heap. */
        public final boolean isActive() {
            return place >= 0;
        }

        final long sequence() {
            return sequence;
        }

        private boolean isBefore(Entry other) {
            return deadline < other.deadline || (deadline == other.deadline && sequence < other.sequence);
        }
    }

    private static final int FIRST_CAPACITY = 16;

    private @Nullable Entry[] entries = new @Nullable Entry[FIRST_CAPACITY];
    private int size;
    private long added;

    /** The first of all, if there is one. */
    @SuppressWarnings("unchecked") // only add() brings entries in
    public @Nullable E first() {
        return (E) entries[0];
    }

    /** The sequence number of the next entry that is added. */
    long nextSequence() {
        return added;
    }

    private Entry at(int place) {
        return Objects.requireNonNull(entries[place]);
    }

    private void put(Entry entry, int place) {
        entry.place = place;
        entries[place] = entry;
    }

    /** Adds an entry that is not in a heap. */
    public void add(E entry, long deadline) {
        Entry placed = entry;
        placed.deadline = deadline;
        placed.sequence = added++;
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, 2 * size);
        }
        rise(entry, size++);
    }

    /** Takes out an entry, if it is in here. */
    public void remove(E entry) {
        if (!entry.isActive()) {
            return;
        }
        Entry removed = entry;
        int place = removed.place;
        removed.place = -1;
        var last = at(--size);
        entries[size] = null;
        if (place < size) {
            if (place > 0 && last.isBefore(at((place - 1) / 2))) {
                rise(last, place);
            } else {
                sink(last, place);
            }
        }
    }

    private void rise(Entry entry, int from) {
        int place = from;
        while (place > 0) {
            int parent = (place - 1) / 2;
            if (!entry.isBefore(at(parent))) {
                break;
            }
            put(at(parent), place);
            place = parent;
        }
        put(entry, place);
    }

    private void sink(Entry entry, int from) {
        int place = from;
        while (2 * place + 1 < size) {
            int child = 2 * place + 1;
            if (child + 1 < size && at(child + 1).isBefore(at(child))) {
                child++;
            }
            if (!at(child).isBefore(entry)) {
                break;
            }
            put(at(child), place);
            place = child;
        }
        put(entry, place);
    }
}
