package dev.gyre.stream.window;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A priority queue of entries that are due at some event time. It is a binary heap whose entries know their position,
 * so that an entry can be moved or removed in logarithmic time. Entries that are due at the same time leave in the
 * order in which they were scheduled.
 *
 * @param <E> the type of the entries
 */
final class DueQueue<E extends DueQueue.Entry> {
    private static final int ABSENT = -1;

    private final List<E> heap = new ArrayList<>();
    private long nextSequence;

    /** The base class of entries. An entry is in at most one queue. */
    abstract static class Entry {
        private long dueAt;
        private long sequence;
        private int position = ABSENT;

        /** Returns the time for which this entry was last scheduled. */
        final long dueAt() {
            return dueAt;
        }
    }

    /** Adds an entry, or moves it if it is already queued. */
    void schedule(E element, long dueAt) {
        Entry entry = element;
        entry.dueAt = dueAt;
        entry.sequence = nextSequence++;
        if (entry.position == ABSENT) {
            entry.position = heap.size();
            heap.add(element);
        }
        settle(element, entry.position);
    }

    /** Removes an entry if it is queued. */
    void remove(E element) {
        Entry entry = element;
        int position = entry.position;
        if (position != ABSENT) {
            entry.position = ABSENT;
            var last = heap.removeLast();
            if (position < heap.size()) {
                settle(last, position);
            }
        }
    }

    /** Returns the earliest entry if it is due at or before {@code time}, or else null. The entry stays queued. */
    @Nullable E firstDue(long time) {
        return heap.isEmpty() || heap.getFirst().dueAt() > time ? null : heap.getFirst();
    }

    /** Puts an element at the free position {@code from}, or as far above or below it as the order requires. */
    private void settle(E element, int from) {
        int free = from;
        while (free > 0 && isBefore(element, heap.get((free - 1) / 2))) {
            place(heap.get((free - 1) / 2), free);
            free = (free - 1) / 2;
        }
        for (int child = 2 * free + 1; child < heap.size(); child = 2 * free + 1) {
            if (child + 1 < heap.size() && isBefore(heap.get(child + 1), heap.get(child))) {
                child++;
            }
            if (!isBefore(heap.get(child), element)) {
                break;
            }
            place(heap.get(child), free);
            free = child;
        }
        place(element, free);
    }

    private void place(E element, int position) {
        Entry entry = element;
        entry.position = position;
        heap.set(position, element);
    }

    private static boolean isBefore(Entry one, Entry other) {
        return one.dueAt < other.dueAt || (one.dueAt == other.dueAt && one.sequence < other.sequence);
    }
}
