package dev.gyre.stream.state;

import org.jspecify.annotations.Nullable;

/**
 * A priority queue of items that are due at some event time. Items that are due at the same time leave in the order in
 * which they were scheduled. Each item is an entry of the {@link DueTable} that created the queue, or a part of one, and
 * may be scheduled or removed only while that entry is open.
 *
 * @param <T> the type of the items
 */
public interface DueQueue<T extends DueQueue.Item> {
    /** The base class of items. An item is in at most one queue. */
    abstract class Item {
        private static final int ABSENT = -1;

        private long dueAt;
        private long sequence;

        /** The index in a {@link HeapDueQueue}. Any other queue uses 0. */
        int position = ABSENT;

        /** Returns the time for which this item was last scheduled. */
        public final long dueAt() {
            return dueAt;
        }

        /** Returns the number that orders this item among those of the same time. */
        public final long sequence() {
            return sequence;
        }

        /** Returns whether this item is in a queue. */
        public final boolean isQueued() {
            return position != ABSENT;
        }

        /** Records this item's place in a queue. Only backends call this. */
        public final void markQueued(long dueAt, long sequence) {
            this.dueAt = dueAt;
            this.sequence = sequence;
            position = Math.max(position, 0);
        }

        /** Records that this item is in no queue. Only backends call this. */
        public final void markUnqueued() {
            position = ABSENT;
        }

        /** Returns the next item of the same entry, or null if there is none. The entry itself is the first. */
        public @Nullable Item nextItem() {
            return null;
        }
    }

    /** Adds an item, or moves it if it is already queued. */
    void schedule(T item, long dueAt);

    /** Removes an item if it is queued. */
    void remove(T item);

    /**
     * Returns the earliest item and opens its entry if it is due at or before {@code time}, or else returns null. The item
     * stays queued. This is called for every key group at every watermark, and must be cheap if nothing is due.
     */
    @Nullable T firstDue(long time);

    /** Returns the time of the earliest item, or {@link Long#MAX_VALUE} if there is none. */
    long firstTime();
}
