package dev.gyre.stream.process;

import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.StoreUpdates;
import org.jspecify.annotations.Nullable;

/** Passes the contents of a stored key group to the groups that their keys belong to, while state is re-keyed. */
final class KeyMover implements StoreUpdates {
    private final ProcessGroup from;
    private final KeyMove<ProcessGroup> move;
    private Object key = "";
    /** The store of the selected key, or null if the key belongs to another worker. */
    private @Nullable OrderedStore target;

    KeyMover(ProcessGroup from, KeyMove<ProcessGroup> move) {
        this.from = from;
        this.move = move;
    }

    @Override
    public void select(Object newKey, int hash) {
        var destination = move.destination(hash);
        key = newKey;
        target = null;
        if (destination != null) {
            destination.catchUp(from);
            target = destination.store;
            target.select(newKey, hash);
        }
    }

    @Override
    public void set(int column, Object value) {
        if (target != null) {
            requireAbsent(target.get(column));
            target.set(column, value);
        }
    }

    @Override
    public void put(int column, Object sortKey, Object value) {
        if (target != null) {
            requireAbsent(target.get(column, sortKey));
            target.put(column, sortKey, value);
        }
    }

    private void requireAbsent(@Nullable Object existing) {
        if (existing != null) {
            throw move.collision(key);
        }
    }

    @Override
    public void addTimer(int column, long time, long tag, @Nullable Object value) {
        if (target != null) {
            target.addTimer(column, time, tag, value);
        }
    }

    @Override
    public void remove(int column, Object sortKey) {
        if (target != null) {
            target.remove(column, sortKey);
        }
    }

    @Override
    public void clear(int column) {
        if (target != null) {
            target.clear(column);
        }
    }

    @Override
    public void removeTimer(int column, long time, long tag) {
        if (target != null) {
            target.removeTimer(column, time, tag);
        }
    }
}
