package dev.gyre.stream.api;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.StringJoiner;

/**
 * A division of event time into consecutive windows that have no gaps, do not overlap, and are the same for all keys.
 * Use it instead of {@link Windows#tumbling} for windows that follow a calendar or start at an offset:
 *
 * <pre>{@code
 * Spans localDays = Spans.days(ZoneId.of("Europe/Berlin"));
 * Spans fromHalfPast = Spans.of(Duration.ofHours(1), Duration.ofMinutes(30));
 * }</pre>
 *
 * <p>Pass it to {@link dev.gyre.stream.KeyedStream#window(Spans)}. An application may implement this interface. The
 * implementation must be thread-safe, and must divide time in the same way on every worker and in every run, because
 * open windows are restored from snapshots; see {@link #snapshotIdentity}.
 */
public interface Spans {
    /**
     * Returns the inclusive start of the window that contains {@code time}. Both are {@linkplain EventTime event times}
     * in nanoseconds, and the result is at most {@code time}.
     */
    long start(long time);

    /**
     * Returns the exclusive end of the window that contains {@code time}, which is the start of the next window. Both
     * are {@linkplain EventTime event times} in nanoseconds.
     */
    long end(long time);

    /**
     * Returns a text that identifies this division of time. Snapshots store it, and a job refuses to resume from
     * windows that were stored under another one. It must be the same in every JVM.
     *
     * <p>The default lists the windows of a few fixed times in the past, so it survives a renaming of the class, but
     * misses a change that affects none of them. Such a change is still refused if it moves the bounds of an open
     * window. Override this method to return a name and a version instead.
     */
    default String snapshotIdentity() {
        var samples = new StringJoiner(", ", "windows such as ", "");
        for (var sample : List.of("2001-09-09T01:46:40Z", "2020-02-29T23:59:59.999Z", "2025-07-16T12:34:56.789Z")) {
            long time = EventTime.of(Instant.parse(sample));
            try {
                samples.add(EventTime.instant(start(time)) + "/" + EventTime.instant(end(time)));
            } catch (RuntimeException e) {
                samples.add("none at " + sample); // an implementation need not cover the past
            }
        }
        return samples.toString();
    }

    /**
     * Returns windows of a fixed size that start {@code offset} after each multiple of {@code size} since 1970.
     *
     * @param size the length of each window; must be positive
     * @param offset at least zero and less than {@code size}
     * @throws IllegalArgumentException if {@code size} or {@code offset} is out of range
     */
    static Spans of(Duration size, Duration offset) {
        long length = EventTime.nanos(size);
        long offsetNanos = EventTime.nanos(offset);
        if (length <= 0 || offsetNanos < 0 || offsetNanos >= length) {
            throw new IllegalArgumentException("the window size must be positive, and the offset at least"
                    + " zero and less than the size, but the size was " + size + " and the offset " + offset);
        }
        return new FixedLengthSpans(length, offsetNanos);
    }

    /**
     * Returns one window for each calendar day in {@code zone}, from midnight to midnight. A day on which the clocks
     * change is shorter or longer than 24 hours.
     */
    static Spans days(ZoneId zone) {
        return days(zone, LocalTime.MIDNIGHT);
    }

    /**
     * Returns one window for each day in {@code zone}, starting at the local time {@code begin}: for example, at the
     * start of a work shift.
     */
    static Spans days(ZoneId zone, LocalTime begin) {
        return new CalendarSpans(zone, ChronoUnit.DAYS, begin);
    }

    /** Returns one window for each week in {@code zone}, starting on Monday at 00:00. */
    static Spans weeks(ZoneId zone) {
        return new CalendarSpans(zone, ChronoUnit.WEEKS, LocalTime.MIDNIGHT);
    }

    /** Returns one window for each calendar month in {@code zone}. */
    static Spans months(ZoneId zone) {
        return new CalendarSpans(zone, ChronoUnit.MONTHS, LocalTime.MIDNIGHT);
    }
}
