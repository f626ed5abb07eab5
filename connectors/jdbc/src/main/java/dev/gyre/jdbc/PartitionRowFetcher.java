package dev.gyre.jdbc;

import dev.gyre.stream.api.PermanentFailure;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one partition, in the order of the rising column: for the thread of a {@link ConnectionThread}.
 *
 * <p>The column's values are cut into strides, which go to the partitions in turn: so each of them is read by one alone, however the table grows, and all get on evenly.
 *
 * <p>No row is read that is newer than the greatest one was <em>a lag ago</em>. One that has got a smaller value has been committed by then, unless its transaction took longer than the lag.
 */
final class PartitionRowFetcher<T> {
    /** Before all rows. */
    static final long NOTHING = Long.MIN_VALUE;

    /** Rows of a piece, and as many more as have the value of the last: a worker takes a few batches of them. */
    private static final int ROWS = 5_000;

    /** Values that are known of the lag's time. More would let rows come sooner by less than a tenth of it. */
    private static final int SAMPLES = 16;

    private final TableScanSettings<T> scan;
    private final int partition;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private @Nullable IncrementingColumnType column;
    private long limit = NOTHING;
    private boolean hasLimit;

    /** The greatest value that there was at a time. */
    private record Sample(long nanos, long greatest) {}

    /** A record, and where its row is. */
    record Placed<T>(long at, T value) {}

    /**
     * What comes next.
     *
     * @param upTo there is no other row of this partition up to here
     * @param waitNanos before there may be more
     * @param isEnd whether all is read that there was
     */
    record Piece<T>(List<Placed<T>> rows, long upTo, long waitNanos, boolean isEnd) {}

    PartitionRowFetcher(TableScanSettings<T> scan, int partition) {
        this.scan = scan;
        this.partition = partition;
    }

    /** Reads on behind a value. */
    Piece<T> next(Connection connection, long from) throws SQLException {
        if (!hasLimit || from >= limit) {
            if (hasLimit && scan.following().isEmpty()) {
                return new Piece<>(List.of(), from, 0, true);
            }
            long wait = look(connection);
            if (!hasLimit || from >= limit) {
                return new Piece<>(
                        List.of(), from, wait, hasLimit && scan.following().isEmpty());
            }
        }
        long begin = ownFrom(from == NOTHING ? ask(connection, "MIN", NOTHING).orElse(limit) : from + 1);
        if (begin > limit) {
            return new Piece<>(List.of(), limit, 0, false);
        }
        long end = Math.min(ownUntil(begin), limit);
        var rows = rows(connection, begin, end);
        if (rows.size() >= ROWS) {
            return new Piece<>(rows, rows.getLast().at(), 0, false);
        }
        long upTo = end;
        if (rows.isEmpty() && end < limit) { // a gap: go to its end at once
            upTo = ask(connection, "MIN", end + 1).orElse(limit + 1) - 1;
        }
        return new Piece<>(rows, upTo, 0, false);
    }

    /** Looks how far rows may be read by now. How long to wait before that is further. */
    private long look(Connection connection) throws SQLException {
        long now = System.nanoTime();
        long lag = scan.lag().toNanos();
        long every = Math.max(scan.following().map(Duration::toNanos).orElse(lag), lag / SAMPLES);
        if (samples.isEmpty() || now - samples.getLast().nanos() >= every) {
            samples.add(new Sample(now, ask(connection, "MAX", NOTHING).orElse(NOTHING)));
        }
        while (!samples.isEmpty() && now - samples.element().nanos() >= lag) {
            limit = samples.remove().greatest();
            hasLimit = true;
        }
        long ripe = samples.isEmpty() ? every : samples.element().nanos() + lag - now;
        return Math.min(every, ripe);
    }

    /** The first value of this partition from one on. */
    private long ownFrom(long value) {
        long stride = known().stride;
        long ahead = Math.floorMod(partition - Math.floorDiv(value, stride), (long) scan.partitions());
        return ahead == 0 ? value : (Math.floorDiv(value, stride) + ahead) * stride;
    }

    /** The last value that goes to the same partition as one and all between them. */
    private long ownUntil(long value) {
        long stride = known().stride;
        return scan.partitions() == 1 ? Long.MAX_VALUE : (Math.floorDiv(value, stride) + 1) * stride - 1;
    }

    private IncrementingColumnType known() {
        if (column == null) {
            throw new IllegalStateException("the table was not looked at");
        }
        return column;
    }

    /** The least or greatest value from one on, if there is any. */
    private OptionalLong ask(Connection connection, String which, long from) throws SQLException {
        var name = TableName.quoted(connection, scan.column());
        var sql = "SELECT " + which + "(" + name + ") FROM " + scan.table().quoted(connection)
                + (from == NOTHING ? "" : " WHERE " + name + " >= ?");
        try (var statement = connection.prepareStatement(sql)) {
            if (from != NOTHING) {
                known().bind(statement, 1, from);
            }
            try (var row = statement.executeQuery()) {
                row.next();
                column = IncrementingColumnType.of(row.getMetaData(), 1, scan.table(), scan.column());
                return row.getObject(1) == null ? OptionalLong.empty() : OptionalLong.of(column.read(row, 1));
            }
        }
    }

    private List<Placed<T>> rows(Connection connection, long begin, long end) throws SQLException {
        var name = TableName.quoted(connection, scan.column());
        var sql = "SELECT t.*, t." + name + " FROM " + scan.table().quoted(connection) + " t WHERE t." + name
                + " >= ? AND t." + name + " < ? ORDER BY t." + name;
        var rows = new ArrayList<Placed<T>>();
        try (var statement = connection.prepareStatement(sql)) {
            statement.setFetchSize(ROWS / 5);
            known().bind(statement, 1, begin);
            known().bind(statement, 2, end + 1); // a time may have parts that are too small to be told
            try (var row = statement.executeQuery()) {
                int last = row.getMetaData().getColumnCount();
                while (row.next()) {
                    long at = known().read(row, last);
                    if (rows.size() >= ROWS && at != rows.getLast().at()) {
                        return rows;
                    }
                    rows.add(new Placed<>(at, read(row, last)));
                }
            }
        }
        return rows;
    }

    private T read(ResultSet row, int last) throws SQLException {
        try {
            return scan.reader().read(row);
        } catch (RuntimeException e) {
            throw new DatabaseException(
                    scan.table() + ": the row with " + scan.column() + " = " + row.getString(last) + " cannot be read: "
                            + e,
                    e);
        } catch (SQLException e) {
            if (DatabaseException.heals(e)) {
                throw e;
            }
            throw new PermanentFailure(
                    scan.table().toString(),
                    "has a row that cannot be read, with " + scan.column() + " = " + row.getString(last) + ": "
                            + e.getMessage(),
                    e);
        }
    }
}
