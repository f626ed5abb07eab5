package dev.gyre.jdbc;

import dev.gyre.stream.api.PermanentFailure;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;

/** The two kinds of columns that rise, as numbers that rise with them. */
enum IncrementingColumnType {
    /** Whole numbers, as those of a sequence. */
    NUMBER(10_000) {
        @Override
        long read(ResultSet row, int place) throws SQLException {
            return row.getLong(place);
        }

        @Override
        void bind(PreparedStatement statement, int place, long value) throws SQLException {
            statement.setLong(place, value);
        }
    },

    /**
     * Times, in microseconds since 1970: finer ones would be rounded by databases on their way back. Those without a zone are taken for UTC on both ways, so that none is there twice or not at all.
     */
    TIME(TimeUnit.HOURS.toMicros(1)) {
        @Override
        long read(ResultSet row, int place) throws SQLException {
            var time = row.getTimestamp(place, utc()).toInstant();
            return ChronoUnit.MICROS.between(Instant.EPOCH, time.truncatedTo(ChronoUnit.MICROS));
        }

        @Override
        void bind(PreparedStatement statement, int place, long value) throws SQLException {
            statement.setTimestamp(place, Timestamp.from(Instant.EPOCH.plus(value, ChronoUnit.MICROS)), utc());
        }
    };

    /** How far neighbours go to one partition, where there are several: a few batches of rows in a busy table. */
    final long stride;

    IncrementingColumnType(long stride) {
        this.stride = stride;
    }

    abstract long read(ResultSet row, int place) throws SQLException;

    abstract void bind(PreparedStatement statement, int place, long value) throws SQLException;

    private static Calendar utc() {
        return new GregorianCalendar(TimeZone.getTimeZone(ZoneOffset.UTC));
    }

    /** What a column is of which a query gives a value. */
    static IncrementingColumnType of(ResultSetMetaData columns, int place, TableName table, String name)
            throws SQLException {
        return switch (columns.getColumnType(place)) {
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT -> NUMBER;
            case Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE -> TIME;
            default ->
                throw new PermanentFailure(
                        table.toString(),
                        "cannot be followed by column \"" + name + "\", which is " + columns.getColumnTypeName(place)
                                + ": name one of integers or of timestamps, or read a view that has one");
        };
    }
}
