package dev.gyre.stream.api;

import java.time.Duration;
import java.util.function.Predicate;

/**
 * A rule for when a window emits an early result, before the watermark has reached its end. Pass it to
 * {@link dev.gyre.stream.Windowed#aggregate(String, Aggregate, Trigger)}.
 *
 * <p>A trigger is asked for each record and each of its windows. The window fires at the earliest time that the trigger
 * has returned since the window last fired. One instance serves all keys and workers, so it must have no state.
 *
 * @param <T> the type of the records
 */
@FunctionalInterface
public interface Trigger<T> {
    /** The result of {@link #dueAt} for a record that does not call for an early result. */
    long NEVER = Long.MAX_VALUE;

    /**
     * Returns the {@linkplain EventTime event time} at which a result that includes {@code record} is due, or
     * {@link #NEVER}. The result covers all records of the window up to and including that time.
     *
     * @param time the timestamp of the record; return it for a result without delay
     * @param count the number of records in the window, including this one
     */
    long dueAt(T record, long time, long count);

    /**
     * Returns a trigger that fires at the end of each {@code period} of event time in which the window got a record.
     * Periods start at multiples of their length since 1970.
     *
     * @throws IllegalArgumentException if {@code period} is not positive
     */
    static <T> Trigger<T> every(Duration period) {
        if (!period.isPositive()) {
            throw new IllegalArgumentException("the period of a trigger must be positive, but was " + period);
        }
        long nanos = EventTime.nanos(period);
        return (record, time, count) -> EventTime.plus(time, nanos - 1 - Math.floorMod(time, nanos));
    }

    /**
     * Returns a trigger that fires whenever the window has got another {@code records} records.
     *
     * @throws IllegalArgumentException if {@code records} is not positive
     */
    static <T> Trigger<T> everyRecords(long records) {
        if (records <= 0) {
            throw new IllegalArgumentException("the record count of a trigger must be positive, but was " + records);
        }
        return (record, time, count) -> count % records == 0 ? time : NEVER;
    }

    /** Returns a trigger that fires for each record that matches {@code predicate}. */
    static <T> Trigger<T> when(Predicate<? super T> predicate) {
        return (record, time, count) -> predicate.test(record) ? time : NEVER;
    }

    /** Returns a trigger that fires as soon as this one or {@code other} does. */
    default <U extends T> Trigger<U> or(Trigger<? super U> other) {
        return (record, time, count) -> Math.min(dueAt(record, time, count), other.dueAt(record, time, count));
    }
}
