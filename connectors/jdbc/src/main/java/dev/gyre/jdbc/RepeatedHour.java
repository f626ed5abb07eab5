package dev.gyre.jdbc;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.OperatorProblem;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A detector of the rows that a partition skips when local time is set back by an hour.
 *
 * <p>The zone of a column's writers is unknown, so the calendar cannot say when that happens. But the position then
 * stands still for up to an hour, while the hour below it gains rows. Those rows are therefore counted at intervals
 * while the position stands still. A table that is busy, or has been idle for long, costs no queries.
 */
final class RepeatedHour {
    private static final long HOUR_MICROS = TimeUnit.HOURS.toMicros(1);
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    /** The polls between two counts, which cost far more than a poll. */
    private static final int POLLS_PER_COUNT = 600;

    /** The longest wait for a count. Rows that arrive before the first one are not noticed. */
    private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

    private static final long NOT_COUNTED = Long.MAX_VALUE;

    private final long intervalNanos;
    private long position = Long.MIN_VALUE;
    private long movedNanos;
    private long countedNanos;
    private long rows = NOT_COUNTED;
    private Optional<Problem> warning = Optional.empty();

    RepeatedHour(long pollNanos) {
        intervalNanos = Math.min(pollNanos, MAX_INTERVAL.toNanos() / POLLS_PER_COUNT) * POLLS_PER_COUNT;
    }

    /** Counts if that is due, and returns a warning if rows have ever been found skipped. */
    Optional<Problem> check(Connection connection, OrderColumn column, long reached, long nowNanos)
            throws SQLException {
        if (reached != position) {
            position = reached;
            movedNanos = nowNanos;
            countedNanos = nowNanos;
            rows = NOT_COUNTED;
        } else if (isDue(nowNanos)) {
            long before = rows;
            rows = new Select(connection, List.of("COUNT(*)"), column.relation())
                    .where(column.between(position - HOUR_MICROS, position))
                    .run(1, row -> row.next() ? row.getLong(1) : 0);
            countedNanos = nowNanos;
            if (rows > before) {
                warning = Optional.of(OperatorProblem.LOCAL_TIME_REPEATED.problem(column.relation()
                        + " has received rows in the hour before " + column.show(position) + ", which had been read, so"
                        + " they were skipped. If daylight saving time has ended, store UTC or times with a zone;"
                        + " otherwise raise lag. To read them, " + ColumnWarnings.START_AGAIN));
            }
        }
        return warning;
    }

    private boolean isDue(long nowNanos) {
        boolean isFinite = position > Long.MIN_VALUE + HOUR_MICROS && position < Long.MAX_VALUE;
        return isFinite
                && warning.isEmpty()
                && nowNanos - countedNanos >= intervalNanos
                && countedNanos - movedNanos < HOUR_NANOS;
    }
}
