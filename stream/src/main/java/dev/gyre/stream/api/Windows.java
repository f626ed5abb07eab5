package dev.gyre.stream.api;

import java.time.Duration;

/**
 * A rule that assigns the records of each key to event-time windows, like Flink's {@code WindowAssigner}. Pass it to
 * {@link dev.gyre.stream.KeyedStream#window(Windows)}.
 *
 * <pre>{@code
 * Windows everyMinute = Windows.tumbling(Duration.ofMinutes(1));
 * Windows lastTwoMinutes = Windows.sliding(Duration.ofMinutes(2), Duration.ofMinutes(1));
 * Windows visits = Windows.session(Duration.ofMinutes(30));
 * }</pre>
 *
 * <p>For calendar days, weeks and months, and for windows that start at an offset, use {@link Spans}.
 *
 * <p>Snapshots record the rule, and a job refuses to resume from them with another size, slide or gap.
 */
public sealed interface Windows {
    /**
     * Returns consecutive windows of a fixed size, so that each record belongs to exactly one. Windows start at
     * multiples of {@code size} since 1970-01-01T00:00:00Z.
     *
     * @throws IllegalArgumentException if {@code size} is not positive
     */
    static Aligned tumbling(Duration size) {
        return sliding(size, size);
    }

    /**
     * Returns overlapping windows of a fixed size, one of which starts at each multiple of {@code slide} since 1970.
     * Each record belongs to about {@code size / slide} windows, but is usually added only once, to a slice of time
     * that they share; see {@link dev.gyre.stream.Windowed#inAnyOrder} for the exceptions.
     *
     * @throws IllegalArgumentException if {@code slide} is not positive or exceeds {@code size}, or if a record could
     *     belong to more than {@value Aligned#MAX_OVERLAP} windows
     */
    static Aligned sliding(Duration size, Duration slide) {
        return new Aligned(EventTime.nanos(size), EventTime.nanos(slide));
    }

    /**
     * Returns session windows. A session of a key starts at its first record and ends {@code gap} after its last. A
     * record that falls between two open sessions can merge them.
     *
     * @param gap the period of inactivity that ends a session; consecutive records that are at least this far apart
     *     belong to different sessions
     * @throws IllegalArgumentException if {@code gap} is not positive
     */
    static Session session(Duration gap) {
        return new Session(EventTime.nanos(gap));
    }

    /**
     * Tumbling or sliding windows, whose boundaries are the same for all keys.
     *
     * @param size the length of each window, in nanoseconds
     * @param slide the distance between the starts of consecutive windows, in nanoseconds; equal to {@code size} for
     *     tumbling windows
     */
    record Aligned(long size, long slide) implements Windows {
        /**
         * The maximum number of windows to which one record may belong. For a finer slide, aggregate into small
         * tumbling windows first, and combine their results.
         */
        public static final int MAX_OVERLAP = 1000;

        /**
         * Validates the size and the slide.
         *
         * @throws IllegalArgumentException in the cases listed at {@link Windows#sliding}
         */
        public Aligned {
            if (slide <= 0 || size < slide) {
                throw new IllegalArgumentException("windows of " + Duration.ofNanos(size) + " every "
                        + Duration.ofNanos(slide) + ": the slide must be positive and must not exceed the size");
            }
            if ((size - 1) / slide >= MAX_OVERLAP) {
                throw new IllegalArgumentException(
                        "windows of " + Duration.ofNanos(size) + " every " + Duration.ofNanos(slide)
                                + ": a record would be in more than " + MAX_OVERLAP + " windows; use a larger slide");
            }
        }
    }

    /**
     * Session windows, whose boundaries depend on the records of each key.
     *
     * @param gap the period of inactivity that ends a session, in nanoseconds
     */
    record Session(long gap) implements Windows {
        /**
         * Validates the gap.
         *
         * @throws IllegalArgumentException if {@code gap} is not positive
         */
        public Session {
            if (gap <= 0) {
                throw new IllegalArgumentException(
                        "the session gap must be positive, but was " + Duration.ofNanos(gap));
            }
        }
    }
}
