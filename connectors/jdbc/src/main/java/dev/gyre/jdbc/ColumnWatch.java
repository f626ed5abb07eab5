package dev.gyre.jdbc;

import dev.gyre.core.Problem;
import dev.gyre.jdbc.ColumnType.Unit;
import dev.gyre.jdbc.Select.Condition;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PermanentFailure;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Samples the type and the maximum of the incrementing column for one partition, and feeds its {@link Horizon} and
 * its {@link ColumnWarnings}. A source that ends takes a single sample. Except for {@link #latest}, this class is used
 * on a {@link ConnectionThread}.
 */
final class ColumnWatch {
    /** The most samples per lag. More would reduce the delay by less than a tenth. */
    private static final int SAMPLES_PER_LAG = 16;

    /** The interval at which open transactions are checked while rows wait for them. */
    private static final Duration WRITERS_POLL = Duration.ofMillis(100);

    /** The least time between two checks of the column's sequence, which rarely changes. */
    private static final Duration SEQUENCE_POLL = Duration.ofSeconds(1);

    private final ScanSettings<?> scan;
    private final Horizon horizon;
    private final ColumnWarnings warnings;
    private final OpenWriters writers = new OpenWriters();
    private final long intervalNanos;
    private final RepeatedHour repeatedHour;
    private boolean checksSequence;
    private long sequenceDueNanos = System.nanoTime();
    private Optional<Problem> sequenceWarning = Optional.empty();
    private Optional<Unit> unit;
    private boolean awaitsWriters;
    private long sampledNanos;
    private long sampleBeganNanos;
    private volatile Optional<Sample> latest = Optional.empty();

    /**
     * The state of the column at one time.
     *
     * @param column empty while the type is unknown
     * @param greatest the greatest value that the source is going to read, if there is one
     */
    record Sample(Optional<OrderColumn> column, OptionalLong tableId, OptionalLong greatest, List<Problem> warnings) {}

    ColumnWatch(ScanSettings<?> scan, ScanPosition opened) {
        this.scan = scan;
        this.unit = opened.unit();
        this.warnings = new ColumnWarnings(scan, opened.tableId());
        this.horizon = new Horizon(scan.lag.toNanos());
        this.intervalNanos = Math.max(scan.following.orElse(scan.lag).toNanos(), scan.lag.toNanos() / SAMPLES_PER_LAG);
        this.repeatedHour = new RepeatedHour(intervalNanos);
    }

    /** Returns the last sample, on any thread. */
    Optional<Sample> latest() {
        return latest;
    }

    /** Returns the greatest value that may be read now. This may end the transaction. */
    OptionalLong limit(Connection connection, Sample sample) throws SQLException {
        var limit = horizon.limit(System.nanoTime());
        return awaitsWriters ? writers.limit(connection, sample.tableId(), limit) : limit;
    }

    /** Returns the current warnings, on any thread. */
    List<Problem> warnings() {
        var all = new ArrayList<>(latest.map(Sample::warnings).orElse(List.of()));
        writers.warning()
                .ifPresent(text -> all.add(OperatorProblem.SOURCE_AWAITS_TRANSACTIONS.problem(scan.relation + text)));
        return all;
    }

    /** Returns the time until the {@link #limit} may have advanced, or empty if it is final. */
    OptionalLong nanosUntilAdvance() {
        long now = System.nanoTime();
        var advance = writers.isWaiting() ? OptionalLong.of(WRITERS_POLL.toNanos()) : horizon.nanosUntilAdvance(now);
        if (scan.following.isEmpty()) {
            return advance;
        }
        long untilSample = Math.max(0, sampledNanos + intervalNanos - now);
        return OptionalLong.of(Math.min(untilSample, advance.orElse(untilSample)));
    }

    /**
     * Returns the last sample, after taking a new one if that is due. Taking one ends the transaction.
     *
     * @param reached a place that the partition has passed
     */
    Sample refresh(Connection connection, Cursor reached) throws SQLException {
        var last = latest;
        if (last.isPresent() && (scan.following.isEmpty() || System.nanoTime() - sampledNanos < intervalNanos)) {
            return last.get();
        }
        sampleBeganNanos = System.nanoTime();
        var column = OrderColumn.describe(connection, scan.relation, scan.column);
        if (last.isEmpty()) {
            awaitsWriters = scan.lag.isPositive() && OpenWriters.areVisibleIn(connection);
            checksSequence = SequenceCache.isVisibleIn(connection);
            // A following source may still get such rows, when they are given a value.
            if (scan.following.isEmpty() && hasNulls(connection)) {
                warnings.noteNulls();
            }
        }
        var sample = column.isPresent()
                ? sample(connection, column.get(), reached)
                : new Sample(column, OptionalLong.empty(), OptionalLong.empty(), List.of());
        // With repeatable reads, this transaction would hide rows that are committed before the limit is determined.
        connection.commit();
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
        var tableId = TableId.of(connection, scan.relation);
        var maximum = column.greatest(connection, Condition.ALWAYS);
        long plausible = scan.greatestPlausible(column.type(), Instant.now());
        boolean holdsBack =
                column.type() != ColumnType.NUMBER && (scan.following.isPresent() || scan.maxAhead.isPresent());
        var greatest = holdsBack && maximum.orElse(plausible) > plausible
                ? column.greatest(connection, column.between(Long.MIN_VALUE, plausible))
                : maximum;
        var found = new ArrayList<>(warnings.after(column, tableId, maximum, greatest, reached));
        if (column.type() == ColumnType.NUMBER && checksSequence && tableId.isPresent()) {
            checkSequence(connection, tableId.getAsLong(), column).ifPresent(found::add);
        } else if (column.type() == ColumnType.LOCAL_TIME
                && !reached.equals(scan.start)
                && reached.through().isPresent()) {
            repeatedHour
                    .check(connection, column, reached.through().getAsLong(), System.nanoTime())
                    .ifPresent(found::add);
        }
        return new Sample(Optional.of(column), tableId, greatest, List.copyOf(found));
    }

    private Optional<Problem> checkSequence(Connection connection, long tableId, OrderColumn column)
            throws SQLException {
        if (System.nanoTime() - sequenceDueNanos >= 0) {
            sequenceWarning = SequenceCache.check(connection, tableId, column, scan.following.isPresent());
            sequenceDueNanos = System.nanoTime() + SEQUENCE_POLL.toNanos();
        }
        return sequenceWarning;
    }

    private boolean hasNulls(Connection connection) throws SQLException {
        return new Select(connection, List.of("1"), scan.relation)
                .where(Condition.of(Select.column(connection, scan.column) + " IS NULL"))
                .run(1, ResultSet::next);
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

    /** A source that ends does not wait for the end of a day, nor for writers that its lag says do not exist. */
    private long reusedForNanos(ColumnType type, long value) {
        boolean waits = scan.following.isPresent() || (type != ColumnType.DATE && !scan.lag.equals(Duration.ZERO));
        return waits ? type.reusedForNanos(value, Instant.now()) : 0;
    }

    /** Returns when the queries for the latest sample began, by {@link System#nanoTime}. Call this on the thread that samples. */
    long sampleBeganNanos() {
        return sampleBeganNanos;
    }
}
