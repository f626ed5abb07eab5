package dev.gyre.stream.process;

import dev.gyre.stream.codec.Types;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.StoreUpdates;

/** The key and the time for which an operator's function is being called. The operator moves it, and the views follow. */
final class Cursor {
    final Types types;
    ProcessGroup group;
    OrderedStore store;

    /** Where the function's changes go: the store, or an {@link UndoLog} for it. */
    StoreUpdates updates;

    Object key = Operator.NO_KEY;
    int hash;
    long time;

    /** The time up to which expired state may be removed. Calls for any later time may still follow. */
    long watermark = Operator.NO_TIME;

    final ExpiryCounts expiries = new ExpiryCounts();

    /** Creates a cursor that points to no key of {@code group}. */
    Cursor(ProcessGroup group, Types types) {
        this.types = types;
        this.group = group;
        this.store = group.store;
        this.updates = store;
    }

    void moveTo(ProcessGroup newGroup, Object newKey, int newHash, long newTime) {
        group = newGroup;
        store = newGroup.store;
        updates = store;
        key = newKey;
        hash = newHash;
        time = newTime;
        store.select(newKey, newHash);
    }

    /** Returns whether the current call may be undone. */
    boolean isGuarded() {
        return updates instanceof UndoLog;
    }

    /** Adds a timer for the key. */
    void addTimer(int column, long timerTime, long tag) {
        updates.addTimer(column, timerTime, tag, null);
        group.nextDue = Math.min(group.nextDue, timerTime);
    }
}
