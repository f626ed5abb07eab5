package dev.gyre.jdbc;

import dev.gyre.jdbc.ColumnType.Unit;
import dev.gyre.jdbc.Select.Condition;
import dev.gyre.stream.api.PermanentFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Samples the type and the maximum of the incrementing column for one partition, feeds its {@link Horizon}, and notices
 * when the column does not behave like an incrementing one. A source that ends takes a single sample. Except for
 * {@link #latest}, this class is used on a {@link ConnectionThread}.
 */
final class ColumnWatch {
    /** The most samples per lag. More would reduce the delay by less than a tenth. */
    private static final int SAMPLES_PER_LAG = 16;

    /** A difference between clocks that is too common for a warning. */
    private static final Duration USUAL_SKEW = Duration.ofMinutes(1);

    private final ScanSettings<?> scan;
    private final Horizon horizon;
    private final long intervalNanos;
    private Optional<Unit> unit;
    private long sampledNanos;
    private volatile Optional<Sample> latest = Optional.empty();

    /**
     * The state of the column at one time.
     *
     * @param column empty while the type is unknown
     * @param greatest the greatest value that the source is going to read, if there is one
     */
    record Sample(Optional<OrderColumn> column, OptionalLong greatest, List<String> warnings) {}

    /** Creates a watch for a partition whose position has the given unit. */
    ColumnWatch(ScanSettings<?> scan, Optional<Unit> unit) {
        this.scan = scan;
        this.unit = unit;
        this.horizon = new Horizon(scan.lag.toNanos());
        this.intervalNanos = Math.max(scan.following.orElse(scan.lag).toNanos(), scan.lag.toNanos() / SAMPLES_PER_LAG);
    }

    /** Returns the last sample, on any thread. */
    Optional<Sample> latest() {
        return latest;
    }

    /** Returns the greatest value that may be read now. */
    OptionalLong limit() {
        return horizon.limit(System.nanoTime());
    }

    /** Returns the time until the {@link #limit} may have advanced, or empty if it is final. */
    OptionalLong nanosUntilAdvance() {
        long now = System.nanoTime();
        var advance = horizon.nanosUntilAdvance(now);
        if (scan.following.isEmpty()) {
            return advance;
        }
        long untilSample = Math.max(0, sampledNanos + intervalNanos - now);
        return OptionalLong.of(Math.min(untilSample, advance.orElse(untilSample)));
    }

    /**
     * Returns the last sample, after taking a new one if that is due.
     *
     * @param reached a place that the partition has passed
     */
    Sample refresh(Connection connection, Cursor reached) throws SQLException {
        var last = latest;
        if (last.isPresent() && (scan.following.isEmpty() || System.nanoTime() - sampledNanos < intervalNanos)) {
            return last.get();
        }
        var column = OrderColumn.describe(connection, scan.relation, scan.column);
        var sample = column.isPresent()
                ? sample(connection, column.get(), reached)
                : new Sample(column, OptionalLong.empty(), List.of());
        sampledNanos = System.nanoTime();
        if (column.isPresent() && sample.greatest().isPresent()) {
            long greatest = sample.greatest().getAsLong();
            horizon.see(greatest, sampledNanos, reusedForNanos(column.get().type(), greatest));
        } else {
            horizon.seeNothing();
        }
        latest = Optional.of(sample);
        return sample;
    }

    private Sample sample(Connection connection, OrderColumn column, Cursor reached) throws SQLException {
        checkUnit(column.type().unit());
        var maximum = column.greatest(connection, Condition.ALWAYS);
        if (maximum.isEmpty()) {
            return new Sample(Optional.of(column), maximum, List.of());
        }
        var now = Instant.now();
        long plausible = greatestPlausible(column.type(), now);
        boolean holdsBack =
                column.type() != ColumnType.NUMBER && (scan.following.isPresent() || scan.maxAhead.isPresent());
        var greatest = holdsBack && maximum.getAsLong() > plausible
                ? column.greatest(connection, column.between(Long.MIN_VALUE, plausible))
                : maximum;
        var warnings = warnings(column, maximum.getAsLong(), greatest.orElse(Long.MIN_VALUE), reached, now);
        return new Sample(Optional.of(column), greatest, warnings);
    }

    private void checkUnit(Unit present) {
        if (unit.isPresent() && unit.get() != present) {
            throw new PermanentFailure(
                    scan.relation.toString(),
                    "has " + present.name().toLowerCase(Locale.ROOT) + " in column \"" + scan.column
                            + "\", but the source's start value or position refers to "
                            + unit.get().name().toLowerCase(Locale.ROOT) + ". Give startingAt a value of the column's"
                            + " type. If that type has changed, rename the source and drop its state");
        }
        unit = Optional.of(present);
    }

    private long greatestPlausible(ColumnType type, Instant now) {
        return scan.maxAhead.isPresent() && type != ColumnType.NUMBER
                ? ColumnType.micros(now.plus(scan.maxAhead.get()))
                : type.greatestPlausible(now);
    }

    /** A source that ends does not wait for the end of a day, nor for writers that its lag says do not exist. */
    private long reusedForNanos(ColumnType type, long value) {
        boolean waits = scan.following.isPresent() || (type != ColumnType.DATE && !scan.lag.equals(Duration.ZERO));
        return waits ? type.reusedForNanos(value, Instant.now()) : 0;
    }

    private List<String> warnings(OrderColumn column, long maximum, long greatest, Cursor reached, Instant now) {
        var type = column.type();
        long position = reached.equals(scan.start) ? Long.MIN_VALUE : reached.through().orElse(Long.MIN_VALUE);
        long farthest = Math.max(position, greatest);
        long usual = greatestPlausible(type, now.plus(USUAL_SKEW));
        var restart = "rename the source, drop its state, and give it a start value with startingAt";
        var warnings = new ArrayList<String>();
        if (position > maximum) {
            warnings.add(scan.relation + " has been read up to " + column.show(position) + ", but its greatest value is "
                    + type.format(maximum) + ". New rows up to that position are skipped. That is harmless if only the"
                    + " newest rows were deleted. If the table was refilled or a value corrected, " + restart);
        } else if (farthest > usual) {
            warnings.add(scan.relation + " is read up to " + column.show(farthest) + ", so rows that are added with"
                    + " lower values are skipped, also by a later run. To read them, correct that row, " + restart);
        } else if (maximum > usual) {
            warnings.add(scan.relation + " has a row with " + column.show(maximum) + ", which is ahead of the clock."
                    + " Such rows are not read before their time. Correct the row, or raise maxAhead");
        } else if (type == ColumnType.DATE && scan.following.isEmpty() && type.reusedForNanos(greatest, now) > 0) {
            warnings.add(scan.relation + " is read up to " + column.show(greatest) + ", and a later run skips rows that"
                    + " are still added with this date. Use a finer column, or select only past days with"
                    + " JdbcSource.ofQuery");
        }
        return List.copyOf(warnings);
    }
}
