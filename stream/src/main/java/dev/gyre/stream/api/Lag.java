package dev.gyre.stream.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The input that exists and has not been emitted yet, in whichever units a source can measure cheaply. Records that a
 * reader has fetched ahead count as lag until they are emitted.
 *
 * @param records the number of records, which may be an estimate such as a difference of offsets
 * @param bytes the number of bytes
 * @param time how far the last record emitted is behind the newest one; zero if there is no further record
 * @see Source.Partition#inputLag
 */
public record Lag(OptionalLong records, OptionalLong bytes, Optional<Duration> time) {
    /** The lag of a partition that cannot measure it, or has not done so yet. */
    public static final Lag UNKNOWN = new Lag(OptionalLong.empty(), OptionalLong.empty(), Optional.empty());

    /** Replaces negative values with zero. They occur when a reader has passed the end that it last measured. */
    public Lag {
        records = atLeastZero(records);
        bytes = atLeastZero(bytes);
        time = time.map(value -> value.isNegative() ? Duration.ZERO : value);
    }

    private static OptionalLong atLeastZero(OptionalLong value) {
        return value.orElse(0) < 0 ? OptionalLong.of(0) : value;
    }

    /** Returns a lag of {@code records} records. */
    public static Lag ofRecords(long records) {
        return new Lag(OptionalLong.of(records), OptionalLong.empty(), Optional.empty());
    }

    /** Returns a lag of {@code bytes} bytes. */
    public static Lag ofBytes(long bytes) {
        return new Lag(OptionalLong.empty(), OptionalLong.of(bytes), Optional.empty());
    }

    /** Returns a lag of the given time. */
    public static Lag ofTime(Duration time) {
        return new Lag(OptionalLong.empty(), OptionalLong.empty(), Optional.of(time));
    }

    /**
     * Returns the lag of two partitions together: the sums of the records and of the bytes, and the longer time. A unit
     * that only one of them knows is taken from that one, so this also combines the units of a single partition.
     */
    public Lag plus(Lag other) {
        var longer = time.isEmpty()
                        || other.time
                                .filter(its -> its.compareTo(time.get()) > 0)
                                .isPresent()
                ? other.time
                : time;
        return new Lag(sum(records, other.records), sum(bytes, other.bytes), longer);
    }

    private static OptionalLong sum(OptionalLong one, OptionalLong other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.isEmpty() ? other : one;
        }
        long sum = one.getAsLong() + other.getAsLong();
        return OptionalLong.of(sum < 0 ? Long.MAX_VALUE : sum);
    }

    /** Returns whether the lag is known in at least one unit. */
    public boolean isKnown() {
        return !equals(UNKNOWN);
    }

    /** Returns whether the lag is above zero in at least one unit. */
    public boolean isPositive() {
        return records.orElse(0) > 0
                || bytes.orElse(0) > 0
                || time.filter(Duration::isPositive).isPresent();
    }

    /** Returns a text for people, such as {@code "120 records, 3 s"} or {@code "unknown"}. */
    @Override
    public String toString() {
        var parts = new ArrayList<String>();
        records.ifPresent(count -> parts.add(count + " records"));
        bytes.ifPresent(count -> parts.add(count + " bytes"));
        time.ifPresent(value -> parts.add(value.toSeconds() + " s"));
        return parts.isEmpty() ? "unknown" : String.join(", ", parts);
    }
}
