package dev.gyre.stream.state;

import dev.gyre.stream.codec.ValueWriter;

/**
 * The state of a key group that consists of an {@link OrderedStore} and a few numbers. The whole group and its changes are
 * written alike, as the numbers followed by a {@link StoreSection}.
 *
 * <p>The numbers must matter only together with the store's contents, since a group whose store is unchanged is not
 * written again. A watermark qualifies, because a restored operator receives that of the snapshot before any record.
 */
public interface StoreGroup extends GroupState, IncrementalState {
    OrderedStore store();

    /** Writes the numbers. */
    void writeHeader(ValueWriter out);

    @Override
    default void write(ValueWriter out, ObservedTypes keys, ObservedTypes states) {
        writeHeader(out);
        store().write(out, keys, states);
    }

    @Override
    default void writeChanges(ValueWriter out, ObservedTypes keys, ObservedTypes states) {
        writeHeader(out);
        ((IncrementalState) store()).writeChanges(out, keys, states);
    }

    @Override
    default void observeTypes(ObservedTypes keys, ObservedTypes states) {
        store().observeTypes(keys, states);
    }

    @Override
    default void discard() {
        store().discard();
    }

    @Override
    default void trimCache() {
        store().trimCache();
    }

    @Override
    default boolean hasFewChanges() {
        return store() instanceof IncrementalState tracking && tracking.hasFewChanges();
    }

    @Override
    default boolean isAsWritten() {
        return store() instanceof IncrementalState tracking && tracking.isAsWritten();
    }

    @Override
    default void recordFullSize(int bytes) {}

    @Override
    default void resetChanges() {
        if (store() instanceof IncrementalState tracking) {
            tracking.resetChanges();
        }
    }

    @Override
    default boolean foldsChanges() {
        return true;
    }

    @Override
    default long bytesOnDisk() {
        return store().bytesOnDisk();
    }
}
