package dev.gyre.stream.disk;

import org.jspecify.annotations.Nullable;

/** The row of one key. It is also cached while the key has no state, to remember that, or to delete the stored row. */
public abstract class KeyRow extends Row {
    final Object key;

    /** The key in the database, once it has been needed. */
    byte @Nullable [] rowKey;

    /** The size of the row in the database, or 0 if there is none. */
    int storedBytes;

    /** The value in the database, if it is large. A row that was put back unchanged is then not written again. */
    byte @Nullable [] storedValue;

    /** Whether the row was read ahead of a record that has not come yet. */
    boolean isAwaited;

    KeyRow(Object key) {
        this.key = key;
    }

    final void remember(byte @Nullable [] value) {
        storedValue = value != null && value.length > TypicalSize.MAX_BYTES ? value : null;
    }

    /** Returns the heap that the row takes apart from its key and its decoded state. */
    final long overheadBytes() {
        return OVERHEAD_BYTES + (storedValue == null ? 0L : storedValue.length);
    }

    /** Returns whether the key has no state. */
    abstract boolean isVacant();
}
