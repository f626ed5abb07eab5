package dev.gyre.jdbc;

import static java.time.temporal.ChronoField.NANO_OF_SECOND;

import dev.gyre.core.codec.Utf8;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Binds {@linkplain ColumnValues#of normalized} values to the parameters of statements, for one kind of database.
 *
 * @param hasUuids whether the database has a UUID type. If not, UUIDs are written as text
 * @param textZone if present, times are written as text, and instants in this zone
 */
record ValueBinder(Dialect dialect, boolean hasUuids, Optional<ZoneId> textZone) {
    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter MICROSECONDS = DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT);

    /** The bounds of the years whose ISO form PostgreSQL reads. */
    private static final Instant FIRST_ISO_TIME = Instant.parse("0001-01-01T00:00:00Z");

    private static final Instant LAST_ISO_TIME = Instant.parse("+10000-01-01T00:00:00Z");

    static ValueBinder of(Connection connection) throws SQLException {
        var dialect = Dialect.of(connection);
        var about = connection.getMetaData();
        boolean hasUuids =
                dialect == Dialect.POSTGRESQL || about.getDatabaseProductName().equals("H2");
        if (dialect == Dialect.SQLITE) { // it has no types for times, and its functions expect UTC
            return new ValueBinder(dialect, hasUuids, Optional.of(ZoneOffset.UTC));
        }
        // MySQL's driver takes MariaDB 10 for MySQL 5.5, and drops the fractions of seconds.
        boolean dropsFractions = dialect == Dialect.MYSQL
                && about.getDriverName().startsWith("MySQL")
                && about.getDatabaseProductVersion().startsWith("5.5.5-");
        return new ValueBinder(
                dialect, hasUuids, dropsFractions ? Optional.of(ZoneId.systemDefault()) : Optional.empty());
    }

    /**
     * Binds one value to each parameter.
     *
     * @param areColumns whether each parameter stands for a column. PostgreSQL then converts text to the column's type, such as
     *     {@code jsonb} or an enum. In other statements it may be unable to infer a type
     */
    void bind(PreparedStatement statement, List<@Nullable Object> values, boolean areColumns) throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            boolean isConverted = areColumns && dialect == Dialect.POSTGRESQL;
            if (isConverted && values.get(i) instanceof String text) {
                statement.setObject(i + 1, encodable(text), Types.OTHER);
            } else if (isConverted
                    && values.get(i) instanceof Instant time
                    && time.isAfter(FIRST_ISO_TIME)
                    && time.isBefore(LAST_ISO_TIME)) {
                // A column without a time zone thus gets UTC. A typed value would be converted to the zone of the JVM.
                statement.setObject(i + 1, time.toString(), Types.OTHER);
            } else {
                bind(statement, i + 1, values.get(i));
            }
        }
    }

    private void bind(PreparedStatement statement, int index, @Nullable Object value) throws SQLException {
        switch (value) {
            case null -> statement.setNull(index, Types.NULL);
            case String text -> statement.setString(index, encodable(text));
            case Double number when !Double.isFinite(number) -> bindNonFinite(statement, index, number);
            case Float number when !Float.isFinite(number) -> bindNonFinite(statement, index, number);
            case Number number -> statement.setObject(index, number);
            case byte[] bytes -> statement.setBytes(index, bytes);
            case UUID id when !hasUuids -> statement.setString(index, id.toString());
            case Duration interval -> bindInterval(statement, index, interval);
            case Period interval -> bindInterval(statement, index, interval);
            case List<?> elements -> bindArray(statement, index, elements);
            default -> statement.setObject(index, textZone.isPresent() ? asText(value, textZone.get()) : asJdbc(value));
        }
    }

    /** Refuses text in which the drivers would replace a character. */
    private static String encodable(String text) throws SQLDataException {
        try {
            return Utf8.requireEncodable(text);
        } catch (IllegalArgumentException e) {
            throw new SQLDataException(e.getMessage(), "22021", e);
        }
    }

    private void bindNonFinite(PreparedStatement statement, int index, Number number) throws SQLException {
        // MySQL would take the value for the name of a column, and SQLite would store null for NaN.
        if (dialect == Dialect.MYSQL || (dialect == Dialect.SQLITE && Double.isNaN(number.doubleValue()))) {
            throw new SQLDataException("the database cannot store the number " + number, "22003");
        }
        statement.setObject(index, number);
    }

    private void bindInterval(PreparedStatement statement, int index, Object interval) throws SQLException {
        switch (dialect) {
            case POSTGRESQL -> statement.setObject(index, interval.toString(), Types.OTHER);
            case MYSQL, SQLITE -> statement.setString(index, interval.toString());
            case OTHER -> statement.setObject(index, interval);
        }
    }

    /** Binds an array. PostgreSQL gets a literal without a type, which it converts to that of the column. */
    private void bindArray(PreparedStatement statement, int index, List<?> elements) throws SQLException {
        switch (dialect) {
            case POSTGRESQL -> statement.setObject(index, encodable(arrayLiteral(elements)), Types.OTHER);
            case MYSQL, SQLITE -> statement.setString(index, JsonText.of(elements));
            case OTHER -> statement.setObject(index, elements.toArray());
        }
    }

    private static String arrayLiteral(List<?> elements) {
        var literal = new StringJoiner(",", "{", "}");
        for (var element : elements) {
            literal.add(
                    switch (element) {
                        case null -> "NULL";
                        case List<?> nested -> arrayLiteral(nested);
                        case byte[] bytes -> quoted("\\x" + HexFormat.of().formatHex(bytes));
                        case OffsetDateTime time -> quoted(time.toInstant().toString());
                        default -> quoted(element.toString());
                    });
        }
        return literal.toString();
    }

    private static String quoted(String element) {
        return '"' + element.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static Object asJdbc(Object value) {
        return value instanceof Instant time ? time.atOffset(ZoneOffset.UTC) : value;
    }

    /** Returns a date or a time as text, and any other value as it is. */
    private static Object asText(Object value, ZoneId zone) {
        return switch (value) {
            case Timestamp time -> asText(time.toInstant(), zone);
            case OffsetDateTime time -> asText(time.toInstant(), zone);
            case Instant time -> asText(LocalDateTime.ofInstant(time, zone), zone);
            case LocalDateTime time -> time.toLocalDate() + " " + asText(time.toLocalTime(), zone);
            case LocalDate date -> date.toString();
            case LocalTime time -> time.format(time.get(NANO_OF_SECOND) == 0 ? SECONDS : MICROSECONDS);
            default -> value;
        };
    }
}
