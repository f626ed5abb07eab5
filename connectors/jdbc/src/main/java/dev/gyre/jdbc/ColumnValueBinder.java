package dev.gyre.jdbc;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What columns are given. */
final class ColumnValueBinder {
    /** Of a value in a message: a text may be of any size. */
    private static final int MAX_SHOWN = 100;

    private ColumnValueBinder() {}

    /**
     * A value as it is kept until it is written: of a type that snapshots know, too.
     *
     * @throws IllegalArgumentException when it is none that a column can have
     */
    static @Nullable Object of(String column, @Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Optional<?> maybe -> of(column, maybe.orElse(null));
            case Enum<?> constant -> constant.name();
            case Character letter -> letter.toString();
            case BigInteger number -> new BigDecimal(number);
            case Byte number -> (short) number;
            case ZonedDateTime time -> time.toOffsetDateTime();
            case String text -> text;
            case Boolean flag -> flag;
            case Short number -> number;
            case Integer number -> number;
            case Long number -> number;
            case Float number -> number;
            case Double number -> number;
            case BigDecimal number -> number;
            case UUID id -> id;
            case byte[] bytes -> bytes;
            case Instant time -> time;
            case OffsetDateTime time -> time;
            case LocalDateTime time -> time;
            case LocalDate date -> date;
            case LocalTime time -> time;
            default ->
                throw new IllegalArgumentException("column \"" + column + "\" is given a "
                        + value.getClass().getName()
                        + ", which no database knows: make a number, a text, a boolean, a date, a time, a UUID or a"
                        + " byte[] of it");
        };
    }

    /** Binds a value to a place in a statement. */
    static void bind(PreparedStatement statement, int place, @Nullable Object value, boolean hasUuids)
            throws SQLException {
        switch (value) {
            case null -> statement.setNull(place, Types.NULL);
            case byte[] bytes -> statement.setBytes(place, bytes);
            case Instant time -> statement.setObject(place, time.atOffset(ZoneOffset.UTC));
            case UUID id when !hasUuids -> statement.setString(place, id.toString());
            default -> statement.setObject(place, value);
        }
    }

    /** For messages. */
    static String shown(@Nullable Object value) {
        var text = value instanceof byte[] bytes ? bytes.length + " bytes" : String.valueOf(value);
        var shown = text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "…";
        return value instanceof String ? "'" + shown + "'" : shown;
    }
}
