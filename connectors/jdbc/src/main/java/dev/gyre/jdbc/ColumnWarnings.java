package dev.gyre.jdbc;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.OperatorProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds the signs that a partition skips rows because its column does not behave like an incrementing one. None of them
 * fails the job, since each may have a harmless cause.
 */
final class ColumnWarnings {
    /** A difference between clocks that is too common for a warning. */
    private static final Duration USUAL_SKEW = Duration.ofMinutes(1);

    static final String START_AGAIN = "rename the source, drop its state, and choose a start with startingAt";

    private final ScanSettings<?> scan;
    private OptionalLong lastTableId;
    private boolean hasNulls;
    private long lastMaximum = Long.MAX_VALUE;
    /** A warning about an event, which stays when the column looks right again. */
    private Optional<Problem> lasting = Optional.empty();

    ColumnWarnings(ScanSettings<?> scan, OptionalLong tableId) {
        this.scan = scan;
        this.lastTableId = tableId;
    }

    /**
     * Returns the warnings that hold after a sample.
     *
     * @param maximum the column's greatest value
     * @param greatest the greatest value that the source is going to read
     * @param reached a place that the partition has passed
     */
    List<Problem> after(
            OrderColumn column, OptionalLong tableId, OptionalLong maximum, OptionalLong greatest, Cursor reached) {
        var position = reached.equals(scan.start) ? OptionalLong.empty() : reached.through();
        if (position.isPresent() && lasting.isEmpty()) {
            lasting = event(column, tableId, maximum.orElse(Long.MIN_VALUE), position.getAsLong())
                    .map(OperatorProblem.TABLE_REFILLED::problem);
        }
        lastTableId = tableId;
        lastMaximum = maximum.orElse(Long.MIN_VALUE);

        var warnings = new ArrayList<Problem>();
        lasting.ifPresent(warnings::add);
        if (hasNulls) {
            warnings.add(
                    OperatorProblem.ORDER_COLUMN_NULL.problem(
                            scan.relation + " has rows whose column \"" + scan.column
                                    + "\" is null, which are not read. Use another column, or give them a value with JdbcSource.ofQuery and COALESCE"));
        }
        if (maximum.isPresent()) {
            condition(column, maximum.getAsLong(), greatest.orElse(Long.MIN_VALUE), position.orElse(Long.MIN_VALUE))
                    .ifPresent(warnings::add);
        }
        return List.copyOf(warnings);
    }

    private Optional<String> event(OrderColumn column, OptionalLong tableId, long maximum, long position) {
        if (lastTableId.isPresent() && tableId.isPresent() && !lastTableId.equals(tableId)) {
            return Optional.of(scan.relation + " has been replaced by another table, whose rows up to "
                    + column.show(position) + " are skipped. That is right if it is a copy. Otherwise " + START_AGAIN);
        } else if (lastMaximum < maximum && maximum <= position) {
            return Optional.of(scan.relation + " has received rows that were skipped, because it had been read up to "
                    + column.show(position) + " before. To read them, " + START_AGAIN);
        }
        return Optional.empty();
    }

    private Optional<Problem> condition(OrderColumn column, long maximum, long greatest, long position) {
        var type = column.type();
        var now = Instant.now();
        long usual = scan.greatestPlausible(type, now.plus(USUAL_SKEW));
        long farthest = Math.max(position, greatest);
        if (position > maximum) {
            return Optional.of(OperatorProblem.POSITION_BEYOND_TABLE.problem(
                    scan.relation + " has been read up to " + column.show(position) + ", but its greatest"
                            + " value is " + type.format(maximum)
                            + ". New rows up to that position are skipped. That is harmless"
                            + " if the newest rows were deleted. If the table was refilled or a value corrected, "
                            + START_AGAIN));
        } else if (farthest > usual) {
            return Optional.of(OperatorProblem.POSITION_TOO_FAR_AHEAD.problem(
                    scan.relation + " is read up to " + column.show(farthest) + ", so rows that are added"
                            + " with lower values are skipped, also by a later run. To read them, correct that row, "
                            + START_AGAIN));
        } else if (maximum > usual) {
            return Optional.of(OperatorProblem.ROW_AHEAD_OF_CLOCK.problem(
                    scan.relation + " has a row with " + column.show(maximum) + ", which is ahead of the"
                            + " clock. Such rows are not read before their time. Correct the row, or raise maxAhead"));
        } else if (type == ColumnType.DATE && scan.following.isEmpty() && type.reusedForNanos(greatest, now) > 0) {
            return Optional.of(OperatorProblem.DATE_STILL_OPEN.problem(
                    scan.relation + " is read up to " + column.show(greatest) + ", and a later run skips rows"
                            + " that are still added with this date. Use a finer column, or select only past days with"
                            + " JdbcSource.ofQuery"));
        }
        return Optional.empty();
    }

    /** Notes that the column is null in some rows. */
    void noteNulls() {
        hasNulls = true;
    }
}
