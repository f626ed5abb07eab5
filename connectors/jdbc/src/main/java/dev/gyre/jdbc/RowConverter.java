package dev.gyre.jdbc;

import dev.gyre.jdbc.JdbcSource.RowReader;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.RawRecord;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the rows of one result with the application's reader.
 *
 * @param columns the number of columns that are the application's; the source's own follow them
 */
record RowConverter<T>(OrderColumn order, RowReader<T> reader, ResultSet row, int columns) {
    /** The size of a record's object and of its entry in a page. */
    private static final int ROW_BYTES = 64;

    /** The size of a boxed value, or of a string without its characters. */
    private static final int COLUMN_BYTES = 40;

    /** The size that is assumed for a value that cannot be measured. */
    private static final int UNKNOWN_BYTES = 4 << 10;

    /**
     * Converts the current row.
     *
     * @throws PermanentFailure if the reader has failed for a reason other than this row's data, such as a missing
     *     column
     */
    Page.Row<T> convert(long value, @Nullable RowKey key) throws SQLException {
        try {
            return new Page.Converted<>(value, key, reader.read(row));
        } catch (PermanentFailure e) {
            throw e;
        } catch (RuntimeException e) {
            return unreadable(value, key, e);
        } catch (SQLException e) {
            if (DatabaseException.isTransient(e)) {
                throw e;
            } else if (DatabaseException.isCausedByRow(e)) {
                return unreadable(value, key, e);
            }
            throw new PermanentFailure(
                    order.relation().toString(),
                    "has a row that cannot be read, with " + order.show(value) + ": " + e.getMessage(),
                    e);
        }
    }

    private Page.Row<T> unreadable(long value, @Nullable RowKey key, Exception cause) throws SQLException {
        Map<String, @Nullable String> texts = new LinkedHashMap<>();
        for (int index = 1; index <= columns; index++) {
            texts.put(row.getMetaData().getColumnLabel(index), text(index));
        }
        var input = RawRecord.of("the row with " + order.show(value) + " of " + order.relation(), texts.toString())
                .withOriginal(Collections.unmodifiableMap(texts));
        return new Page.Unreadable<>(value, key, input, cause);
    }

    private @Nullable String text(int index) {
        try {
            return row.getString(index);
        } catch (SQLException e) {
            return "(" + e.getMessage() + ")"; // this may be the value at which the reader has failed
        }
    }

    /** Estimates the heap that the record of the current row occupies, by reading its long values again. */
    long estimateBytes() throws SQLException {
        long bytes = ROW_BYTES;
        for (int index = 1; index <= columns; index++) {
            bytes += COLUMN_BYTES + length(index, row.getMetaData().getColumnType(index));
        }
        return bytes;
    }

    private long length(int index, int type) {
        try {
            return switch (type) {
                case Types.BOOLEAN, Types.BIT, Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT -> 0;
                case Types.REAL, Types.FLOAT, Types.DOUBLE, Types.NUMERIC, Types.DECIMAL -> 0;
                case Types.DATE, Types.TIME, Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE -> 0;
                case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> {
                    var bytes = row.getBytes(index);
                    yield bytes == null ? 0 : bytes.length;
                }
                default -> {
                    var text = row.getString(index);
                    yield text == null ? 0 : text.length();
                }
            };
        } catch (SQLException e) {
            return UNKNOWN_BYTES; // some drivers provide a large value only once
        }
    }
}
