package dev.gyre.stream.process;

import dev.gyre.stream.operator.Operator;

/**
 * The times up to which single keys have been processed ahead of the watermark. A key's mark is a value in its state,
 * and a timer removes it when the watermark has caught up. Marks thus move and are stored with their keys, and outlast
 * the deletion of all other state of a key.
 *
 * @param valueColumn the column of the marks
 * @param timerColumn the column of the timers that remove them
 */
record AheadMarks(int valueColumn, int timerColumn) {
    /** Returns the mark of the selected key, or {@link Operator#NO_TIME} if it has none. */
    long of(ProcessGroup group) {
        return group.mayHaveMarks && group.store.get(valueColumn) instanceof Long mark ? mark : Operator.NO_TIME;
    }

    /** Raises the mark of the selected key to {@code time}. */
    void raise(ProcessGroup group, long time) {
        long mark = of(group);
        if (time > mark) {
            if (mark != Operator.NO_TIME) {
                group.store.removeTimer(timerColumn, mark, 0);
            }
            group.store.set(valueColumn, time);
            group.store.addTimer(timerColumn, time, 0, null);
            group.mayHaveMarks = true;
        }
    }

    /** Removes the marks that {@code watermark} has reached. */
    void removeThrough(ProcessGroup group, long watermark) {
        var store = group.store;
        var timer = store.firstTimer(timerColumn);
        for (; timer != null && timer.time() <= watermark; timer = store.firstTimer(timerColumn)) {
            store.select(timer.key(), timer.hash());
            store.pollTimer(timerColumn);
            store.clear(valueColumn);
        }
        group.mayHaveMarks = timer != null;
    }
}
