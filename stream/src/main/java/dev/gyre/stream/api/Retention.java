package dev.gyre.stream.api;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The time for which a table keeps a row that does not change, and whether its expiry is visible. Pass it to
 * {@link dev.gyre.stream.KeyedStream#withRetention}, {@link dev.gyre.stream.Windowed#withRetention} or
 * {@link dev.gyre.stream.Table#withRetention}.
 *
 * <pre>{@code
 * Table<String, Customer> recent = registrations
 *         .keyBy("name", Customer::name)
 *         .withRetention(Retention.of(Duration.ofDays(30)))
 *         .asTable("recent customers");
 * }</pre>
 *
 * <p>A row expires in event time, when the watermark reaches the end of its time to live. It is then deleted from its
 * table and from the joins, groups and rankings that are derived from that table, so these stay exact and their state
 * stays bounded too. Neither idleness nor the end of the input expires a row.
 *
 * <p>Instances are immutable.
 *
 * @since 0.3.0
 */
public final class Retention {
    private final Duration timeToLive;
    private final boolean isSilent;

    private Retention(Duration timeToLive, boolean isSilent) {
        if (!timeToLive.isPositive()) {
            throw new IllegalArgumentException(
                    "the time to live of a retention must be positive, but was " + timeToLive);
        }
        this.timeToLive = timeToLive;
        this.isSilent = isSilent;
    }

    /**
     * Returns a retention whose expiry is a deletion like any other. Use it if a sink mirrors the table.
     *
     * @throws IllegalArgumentException if {@code timeToLive} is not positive
     */
    public static Retention of(Duration timeToLive) {
        return new Retention(timeToLive, false);
    }

    /**
     * Returns a retention that only frees the job's state. {@link dev.gyre.stream.Table#changes} omits the deletions that
     * the expiry causes, in this table and in those derived from it, so a sink keeps the last version of each row. If
     * such a key gets a row again, that is an insertion. A derived row that the expiry changes but does not delete, such
     * as a count, is updated as usual.
     *
     * @throws IllegalArgumentException if {@code timeToLive} is not positive
     */
    public static Retention silent(Duration timeToLive) {
        return new Retention(timeToLive, true);
    }

    /** Returns how long a row is kept after the last record of its key, or after the end of its window. */
    public Duration timeToLive() {
        return timeToLive;
    }

    /** Returns whether the deletions that the expiry causes are omitted from the changes of a table. */
    public boolean isSilent() {
        return isSilent;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Retention retention
                && timeToLive.equals(retention.timeToLive)
                && isSilent == retention.isSilent;
    }

    @Override
    public int hashCode() {
        return Objects.hash(timeToLive, isSilent);
    }

    @Override
    public String toString() {
        return isSilent ? timeToLive + ", silent" : timeToLive.toString();
    }
}
