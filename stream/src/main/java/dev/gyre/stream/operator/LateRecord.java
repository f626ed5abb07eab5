package dev.gyre.stream.operator;

/**
 * The wrapper that marks a late record between the operator that detected it and a {@link LateSplit}.
 *
 * @param side the input that the record arrived on: 0, or 1 for the right input of a join. A watermark generator uses
 *     {@link FutureLimits#SIDE} for a record that is too early instead
 */
public record LateRecord(Object value, int side) {
    /** Wraps a late record of an operator with a single input. */
    public LateRecord(Object value) {
        this(value, 0);
    }
}
