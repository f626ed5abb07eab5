package dev.gyre.stream.operator;

import dev.gyre.stream.api.EventTime;
import java.util.Optional;

/**
 * Detects timestamps that were probably given in the wrong unit. Numbers of too coarse a unit all lie within weeks of
 * 1970 and tend to fall into one window, without any other symptom. There is one constant for each way to assign
 * timestamps, because the advice depends on it.
 */
public enum TimeUnitCheck {
    NANOS("assignTimestamps(…) expects nanoseconds since 1970"),
    MILLIS("assignMillis(…) expects milliseconds since 1970"),
    INSTANTS("check the conversion to Instant in assignInstants(…)");

    /** The plausible range of times, from the year 2001 to 2286, in seconds since the epoch. */
    private static final long FROM = 1_000_000_000L;

    private static final long TO = 10 * FROM;

    /** The magnitude from which a timestamp has probably been clamped, either exactly or to a whole millisecond. */
    private static final long BOUND = Long.MAX_VALUE - 1_000_000;

    private final String expectation;

    TimeUnitCheck(String expectation) {
        this.expectation = expectation;
    }

    /** Returns the text of a notice if {@code time} does not look like nanoseconds since the epoch. */
    Optional<String> warning(long time) {
        if (time >= BOUND || time <= -BOUND) {
            return Optional.of("assigns timestamps outside the years 1677 to 2262: their unit is probably too fine; "
                    + expectation);
        }
        return advice(time)
                .map(advice -> "assigns timestamps near " + EventTime.instant(time) + ", which suggests " + advice
                        + ". Ignore this if the timestamps count from an origin of your own, as those of"
                        + " node.nowNanos() do");
    }

    private Optional<String> advice(long time) {
        boolean isSeconds = looksLike(time, 1);
        boolean isMillis = looksLike(time, 1_000);
        boolean isMicros = looksLike(time, 1_000_000);
        if (!isSeconds && !isMillis && !isMicros) {
            return Optional.empty();
        }
        if (this == NANOS) {
            return Optional.of("that " + (isSeconds ? "seconds" : isMillis ? "milliseconds" : "microseconds")
                    + " were taken for nanoseconds: " + expectation + ", and assignMillis(…) milliseconds");
        }
        return Optional.of(
                (isMicros ? "that seconds were taken for milliseconds: " : "too coarse a unit: ") + expectation);
    }

    private static boolean looksLike(long time, long factor) {
        return time >= FROM * factor && time < TO * factor;
    }
}
