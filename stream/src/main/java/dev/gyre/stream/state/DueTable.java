package dev.gyre.stream.state;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A table with one mutable object for each key of a key group, and with {@linkplain DueQueue queues} that order those
 * objects, or parts of them, by the time at which they are due.
 *
 * <p><b>Access.</b> One entry at a time is <em>open</em>: the one that was last added, or returned by {@link #get} or by
 * {@link DueQueue#firstDue}. The caller changes it in place, and need not put it back. The next of those calls closes it,
 * and so does a snapshot. A closed entry must be looked up again, since a table on disk may have replaced it by a copy.
 *
 * <p><b>Snapshots.</b> {@link #write} writes the entries without their number, and {@link #writeChanges} writes the number
 * of the {@linkplain #touch touched} entries and then those. Neither includes the queues: the caller restores a table by
 * reading, adding and scheduling each entry.
 *
 * @param <E> the type of the entries
 */
public interface DueTable<E extends DueTable.Entry> extends GroupState, IncrementalState {
    /** The base class of the state of one key. */
    abstract class Entry extends DueQueue.Item {
        public final Object key;
        public final int hash;

        /** Whether a {@link HeapDueTable} has listed this entry among its changes. */
        boolean isTouched;

        protected Entry(Object key, int hash) {
            this.key = key;
            this.hash = hash;
        }
    }

    /** The form of an entry in a snapshot, which is also its form on disk. */
    interface Format<E> {
        /** Writes an entry, including its key. */
        void write(E entry, ValueWriter out);

        /** Returns a copy of the entry that {@link #write} has written, with the same items, none of which is queued. */
        E read(ValueReader in);

        /** Reports the types of those values in an entry whose type the user chose. */
        void observe(E entry, ObservedTypes states);
    }

    /** Creates an empty queue for items of this table's entries. */
    <T extends DueQueue.Item> DueQueue<T> newQueue();

    /** Returns the number of keys. */
    int size();

    /** Opens and returns the entry of a key, or returns null if it has none. */
    @Nullable E get(Object key, int hash);

    /** Adds and opens the entry of a key that has none. */
    void add(E entry);

    /** Removes the open entry, none of whose items may be queued. */
    void remove(E entry);

    /**
     * Includes the open entry in the next section of changes. If it is removed before that, the section has it as it was
     * then, which the reader must recognize as a removal.
     */
    void touch(E entry);

    /**
     * Passes each entry to {@code action}, which may add it to another table. None of its items is queued any longer. This
     * table can only be discarded afterwards.
     */
    void drain(Consumer<E> action);
}
