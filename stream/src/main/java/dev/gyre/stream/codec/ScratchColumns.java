package dev.gyre.stream.codec;

import java.util.ArrayList;
import java.util.List;

/** Columns of numbers that are needed for one batch, and used again for the next. For one thread. */
final class ScratchColumns {
    private final List<long[]> columns = new ArrayList<>();
    private int taken;

    /** Returns a column with room for so many rows, and any content. */
    long[] take(int rows) {
        if (taken == columns.size()) {
            columns.add(new long[rows]);
        } else if (columns.get(taken).length < rows) {
            columns.set(taken, new long[rows]);
        }
        return columns.get(taken++);
    }

    /** All that were taken are free again. */
    void reset() {
        taken = 0;
    }
}
