package dev.gyre.stream.state;

import java.util.function.UnaryOperator;

/**
 * A conversion between the values of a table and their stored form, for operators whose values are of an internal
 * class that the job's codec does not know.
 *
 * @param toStored converts a value to one that the codec can write
 * @param fromStored reverses {@code toStored}
 * @param toObserved converts a value to the object whose types a snapshot records
 */
public record ValueFormat(
        UnaryOperator<Object> toStored, UnaryOperator<Object> fromStored, UnaryOperator<Object> toObserved) {
    /** Stores values as they are. */
    public static final ValueFormat IDENTITY = new ValueFormat(UnaryOperator.identity(), UnaryOperator.identity());

    /** Creates a format whose values are observed as they are. */
    public ValueFormat(UnaryOperator<Object> toStored, UnaryOperator<Object> fromStored) {
        this(toStored, fromStored, UnaryOperator.identity());
    }
}
