package dev.gyre.stream.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link DueQueue} on the heap. It is a binary heap whose items know their position, so that an item can be moved or
 * removed in logarithmic time.
 */
final class HeapDueQueue<T extends DueQueue.Item> implements DueQueue<T> {
    private final List<T> heap = new ArrayList<>();
    private long nextSequence;

    @Override
    public void schedule(T item, long dueAt) {
        if (!item.isQueued()) {
            item.position = heap.size();
            heap.add(item);
        }
        item.markQueued(dueAt, nextSequence++);
        settle(item, item.position);
    }

    @Override
    public void remove(T item) {
        if (item.isQueued()) {
            int position = item.position;
            item.markUnqueued();
            var last = heap.removeLast();
            if (position < heap.size()) {
                settle(last, position);
            }
        }
    }

    @Override
    public @Nullable T firstDue(long time) {
        return heap.isEmpty() || heap.getFirst().dueAt() > time ? null : heap.getFirst();
    }

    @Override
    public long firstTime() {
        return heap.isEmpty() ? Long.MAX_VALUE : heap.getFirst().dueAt();
    }

    /** Puts an item at the free position {@code from}, or as far above or below it as the order requires. */
    private void settle(T item, int from) {
        int free = from;
        while (free > 0 && isBefore(item, heap.get((free - 1) / 2))) {
            place(heap.get((free - 1) / 2), free);
            free = (free - 1) / 2;
        }
        for (int child = 2 * free + 1; child < heap.size(); child = 2 * free + 1) {
            if (child + 1 < heap.size() && isBefore(heap.get(child + 1), heap.get(child))) {
                child++;
            }
            if (!isBefore(heap.get(child), item)) {
                break;
            }
            place(heap.get(child), free);
            free = child;
        }
        place(item, free);
    }

    private void place(T item, int position) {
        item.position = position;
        heap.set(position, item);
    }

    private static boolean isBefore(Item one, Item other) {
        return one.dueAt() < other.dueAt() || (one.dueAt() == other.dueAt() && one.sequence() < other.sequence());
    }
}
