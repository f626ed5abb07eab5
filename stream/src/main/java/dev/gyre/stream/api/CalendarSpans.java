package dev.gyre.stream.api;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;

/** Calendar days, weeks or months in a time zone, each starting at the local time {@code begin}. */
record CalendarSpans(ZoneId zone, ChronoUnit unit, LocalTime begin) implements Spans {
    @Override
    public long start(long time) {
        return at(first(time));
    }

    @Override
    public long end(long time) {
        return at(first(time).plus(1, unit));
    }

    @Override
    public String snapshotIdentity() {
        return "calendar " + unit.name().toLowerCase(Locale.ROOT) + " in " + zone.normalized() + " from " + begin;
    }

    private long at(LocalDate date) {
        return EventTime.of(date.atTime(begin).atZone(zone).toInstant());
    }

    /**
     * Returns the date on which the window containing {@code time} starts. Compares instants rather than local times,
     * because a local hour occurs twice when clocks are set back.
     */
    private LocalDate first(long time) {
        var date = EventTime.instant(time).atZone(zone).toLocalDate();
        var first = switch (unit) {
            case WEEKS -> date.with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
            case MONTHS -> date.withDayOfMonth(1);
            default -> date;
        };
        return at(first) <= time ? first : first.minus(1, unit);
    }
}
