package dev.gyre.jdbc;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * A place between two rows, in the order of the incrementing column.
 *
 * @param through the greatest value whose rows all precede this place, or empty if there is none
 * @param key if this place is among the rows of the {@linkplain #next next} value, the key of the row before it
 */
record Cursor(OptionalLong through, Optional<RowKey> key) {
    static final Cursor START = new Cursor(OptionalLong.empty(), Optional.empty());

    static Cursor after(long value) {
        return new Cursor(OptionalLong.of(value), Optional.empty());
    }

    static Cursor before(long value) {
        return value == Long.MIN_VALUE ? START : after(value - 1);
    }

    static Cursor within(long value, RowKey key) {
        return new Cursor(before(value).through, Optional.of(key));
    }

    /** Returns whether rows of {@code value} may follow this place. */
    boolean precedes(long value) {
        return through.isEmpty() || through.getAsLong() < value;
    }

    /** Returns the least value whose rows may follow this place, which must {@link #precedes precede} some value. */
    long next() {
        return through.isEmpty() ? Long.MIN_VALUE : Math.incrementExact(through.getAsLong());
    }
}
