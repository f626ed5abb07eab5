package dev.gyre.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The value of the incrementing column up to which no further row can appear, derived from samples of its maximum.
 *
 * <p>When a value is seen, writers have stopped using the values below it, and their transactions end within the lag.
 * The value itself may stay in use for a while, as a timestamp in whole seconds does, and is complete that much later.
 * This class reads no clock.
 */
final class Horizon {
    private final long lagNanos;
    /** Has at most two entries for each sample that was taken within the lag and the column's resolution. */
    private final List<Pending> pending = new ArrayList<>();

    private OptionalLong lastSeen = OptionalLong.empty();
    private OptionalLong limit = OptionalLong.empty();

    /** A value, and the time from which all rows up to it are visible. */
    private record Pending(long value, long dueNanos) {}

    Horizon(long lagNanos) {
        this.lagNanos = lagNanos;
    }

    /**
     * Adds a sample.
     *
     * @param nowNanos a time after the query
     * @param reusedForNanos for how long new rows may still receive this value
     */
    void see(long greatest, long nowNanos, long reusedForNanos) {
        if (lastSeen.equals(OptionalLong.of(greatest))) {
            return;
        }
        lastSeen = OptionalLong.of(greatest);
        // A greater value has gone. Advancing to it would skip the rows that fill the gap later.
        pending.removeIf(entry -> entry.value() > greatest);
        advance(nowNanos);
        if (limit.isPresent() && limit.getAsLong() > greatest) {
            limit = OptionalLong.empty();
        }
        if (reusedForNanos > 0 && greatest > Long.MIN_VALUE) {
            pending.add(new Pending(greatest - 1, nowNanos + lagNanos));
        }
        pending.add(new Pending(greatest, nowNanos + lagNanos + reusedForNanos));
    }

    /** Adds a sample that has found no value. */
    void seeNothing() {
        pending.clear();
        lastSeen = OptionalLong.empty();
        limit = OptionalLong.empty();
    }

    /** Returns the greatest value whose rows, and those of all lower values, are visible. */
    OptionalLong limit(long nowNanos) {
        advance(nowNanos);
        return limit;
    }

    private void advance(long nowNanos) {
        for (var entry : pending) {
            if (nowNanos - entry.dueNanos() >= 0 && (limit.isEmpty() || limit.getAsLong() < entry.value())) {
                limit = OptionalLong.of(entry.value());
            }
        }
        limit.ifPresent(reached -> pending.removeIf(entry -> entry.value() <= reached));
    }

    /** Returns the time until the {@link #limit} advances without a further sample, or empty if it will not. */
    OptionalLong nanosUntilAdvance(long nowNanos) {
        return pending.stream()
                .mapToLong(entry -> Math.max(0, entry.dueNanos() - nowNanos))
                .min();
    }
}
