package dev.gyre.stream.api;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;

/**
 * Windows one behind the other, without gaps, that are the same for all keys and need not begin where {@link Windows} do: days of a time zone, which have 23 or 25 hours when clocks are changed, or hours that begin
 * at half past. An own way to cut time is as good; it must always cut in the same way.
 */
public interface Spans {
    /** When the window begins that has a time, in nanoseconds as in {@link EventTime}: no later than that time. */
    long start(long time);

    /** Where it ends: the first moment behind it. */
    long end(long time);

    /**
     * Windows of one length that begin at another time than multiples of it since 1970.
     *
     * @param size above zero
     * @param offset how much later they begin, from zero to the size
     */
    static Spans of(Duration size, Duration offset) {
        long length = EventTime.nanos(size);
        long later = EventTime.nanos(offset);
        if (length <= 0 || later < 0 || later >= length) {
            throw new IllegalArgumentException("windows of " + size + " that begin " + offset
                    + " later: the size is above zero, and the offset from zero to below the size");
        }
        return new FixedLengthSpans(length, later);
    }

    /** Days, from midnight to midnight where a time zone is used. */
    static Spans days(ZoneId zone) {
        return days(zone, LocalTime.MIDNIGHT);
    }

    /**
     * Days that begin at another time than midnight: those of a shift, say.
     *
     * @param begin by the clocks of the zone
     */
    static Spans days(ZoneId zone, LocalTime begin) {
        return new CalendarSpans(zone, ChronoUnit.DAYS, begin);
    }

    /** Weeks, from Monday to Sunday where a time zone is used. */
    static Spans weeks(ZoneId zone) {
        return new CalendarSpans(zone, ChronoUnit.WEEKS, LocalTime.MIDNIGHT);
    }

    /** Months where a time zone is used. */
    static Spans months(ZoneId zone) {
        return new CalendarSpans(zone, ChronoUnit.MONTHS, LocalTime.MIDNIGHT);
    }
}
