package dev.gyre.stream.process;

import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.OrderedStore;

/** The key and the time for which an operator's function is being called. The operator moves it, and the views follow. */
final class Cursor {
    ProcessGroup group;
    OrderedStore store;
    Object key = Operator.NO_KEY;
    int hash;
    long time;

    /** Whether the input has ended, so that {@link #time} may be later than event time has really come. */
    boolean isEnding;

    /** Creates a cursor that points to no key of {@code group}. */
    Cursor(ProcessGroup group) {
        this.group = group;
        this.store = group.store;
    }

    void moveTo(ProcessGroup newGroup, Object newKey, int newHash, long newTime) {
        group = newGroup;
        store = newGroup.store;
        key = newKey;
        hash = newHash;
        time = newTime;
        store.select(newKey, newHash);
    }
}
