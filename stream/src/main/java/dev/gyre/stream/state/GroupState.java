package dev.gyre.stream.state;

import dev.gyre.stream.codec.ValueWriter;
import java.util.Optional;

/** The state that one operator keeps for one key group, as far as snapshots and rescales are concerned. */
public interface GroupState {
    /** Returns whether this state equals that of a new key group, and so needs to be neither stored nor migrated. */
    boolean isEmpty();

    /** Returns the number of keys. A key counts once for each window in which it has an accumulator of its own. */
    long entryCount();

    /**
     * Reports the types of the keys, and of those values whose type the user chose. A table of plain numbers or strings
     * may pass on just one of its entries; any other state passes on all of them.
     */
    void observeTypes(ObservedTypes keys, ObservedTypes states);

    /** Writes the whole state in the form that {@link KeyGroupOwner#read} reads. */
    void write(ValueWriter out);

    /** Writes the whole state and reports its types. A large state should do both in one pass over its entries. */
    default void write(ValueWriter out, ObservedTypes keys, ObservedTypes states) {
        observeTypes(keys, states);
        write(out);
    }

    /**
     * Returns a point-in-time view that later changes do not affect, and that can be written once. The result is empty
     * if making such a view would not be much cheaper than writing the state right away.
     */
    default Optional<? extends GroupState> freeze() {
        return Optional.empty();
    }

    /** Releases what this state, or this frozen view, holds outside the heap. It is not used afterwards, but may be discarded again. */
    default void discard() {}

    /** Shrinks the cache of state on disk if the rows that were used last are large. No slot of a table stays valid. */
    default void trimCache() {}

    /** Returns an empty loader for the groups of this state's operator, or nothing if they are on the heap. */
    default Optional<KeyLoader> newKeyLoader() {
        return Optional.empty();
    }

    /** Returns about how many bytes this state has in a database, including those that are yet to be written there. */
    default long bytesOnDisk() {
        return 0;
    }
}
