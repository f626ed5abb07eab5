package dev.gyre.stream.codec;

import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@code java.time} types that are serialized as their ISO-8601 text. */
final class CalendarTimes {
    /** The index of each type is stored in snapshots, so add new types at the end only. */
    private static final List<Kind> KINDS = List.of(
            new Kind(LocalDateTime.class, LocalDateTime::parse),
            new Kind(LocalTime.class, LocalTime::parse),
            new Kind(ZonedDateTime.class, ZonedDateTime::parse),
            new Kind(OffsetDateTime.class, OffsetDateTime::parse),
            new Kind(OffsetTime.class, OffsetTime::parse),
            new Kind(YearMonth.class, CalendarTimes::parseYearMonth),
            new Kind(Year.class, text -> Year.of(Integer.parseInt(text))),
            new Kind(MonthDay.class, MonthDay::parse),
            new Kind(Period.class, Period::parse),
            new Kind(ZoneOffset.class, ZoneOffset::of));

    private record Kind(Class<?> type, Function<String, Object> parse) {}

    private CalendarTimes() {}

    /** {@link YearMonth#parse} rejects the text of a year above 9999, which has no sign. */
    private static YearMonth parseYearMonth(String text) {
        return YearMonth.parse(text.indexOf('-') > "9999".length() ? "+" + text : text);
    }

    static Stream<Class<?>> classes() {
        return KINDS.stream().map(Kind::type);
    }

    private static int kind(Class<?> type) {
        for (int i = 0; i < KINDS.size(); i++) {
            if (KINDS.get(i).type == type) {
                return i;
            }
        }
        return -1;
    }

    static void write(Object time, BytesOut out) {
        out.writeByte(TypeTags.CALENDAR_TIME);
        out.writeVarint(kind(time.getClass()));
        out.writeString(time.toString());
    }

    /** Reads a value. Throws the parser's exception if the text is invalid. */
    static Object read(BytesIn in) {
        int kind = in.readVarint(0, KINDS.size() - 1, "a kind of time");
        return KINDS.get(kind).parse.apply(in.readString());
    }
}
