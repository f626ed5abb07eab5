package dev.gyre.stream.window;

import dev.gyre.stream.api.EventTime;

/**
 * The bounds of an interval join, in nanoseconds of event time. One of them may be negative, but not their sum.
 *
 * @param before how much earlier than a left record its right partner may be
 * @param after how much later it may be
 */
public record IntervalBounds(long before, long after) {
    /** Returns {@code time + nanos}, clamped to the range of timestamps. {@code nanos} may be negative. */
    public static long shift(long time, long nanos) {
        return nanos < 0 ? EventTime.minus(time, -nanos) : EventTime.plus(time, nanos);
    }
}
