package dev.gyre.raft.core;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;

/**
 * Internal: a place outside the heap for committed entries that only a member that lags still needs. Sending
 * a large state can take so long that the entries which follow it would not fit into memory.
 *
 * <p>An archive need not be durable, and may lose its content at any time. The member then gets a newer snapshot.
 *
 * @param <E> the type of the replicated values
 * @hidden
 */
@Internal
public interface EntryArchive<E> {
    /**
     * Consecutive entries that fit into one append.
     *
     * @param previous the position before the first entry
     * @param entries the entries; not empty
     * @hidden
     */
    @Internal
    record Block<E>(Position previous, List<Entry<E>> entries) {
        long lastIndex() {
            return entries.getLast().index();
        }

        /** Returns the part of this block that starts with the entry at {@code index}. */
        Block<E> from(long index) {
            int skipped = (int) (index - previous.index() - 1);
            if (skipped == 0) {
                return this;
            }
            var before = entries.get(skipped - 1);
            return new Block<>(new Position(before.index(), before.term()), entries.subList(skipped, entries.size()));
        }
    }

    /** Returns the index before the first entry, or {@link Long#MAX_VALUE} if the archive is empty. */
    long baseIndex();

    /** Returns the space that the entries take. */
    long sizeBytes();

    /** Adds a block, which must follow the last one. */
    void add(Block<E> block);

    /** Returns the block that has the entry at {@code index}. If it is damaged, clears the archive instead. */
    Optional<Block<E>> read(long index);

    /** Discards all entries. */
    void clear();
}
