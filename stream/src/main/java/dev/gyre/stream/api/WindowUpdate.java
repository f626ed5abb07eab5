package dev.gyre.stream.api;

import java.time.Instant;

/**
 * The early or final result of one window of one key, as computed with a {@link Trigger}.
 *
 * @param start the inclusive start of the window, as an {@linkplain EventTime event time} in nanoseconds
 * @param end the exclusive end of the window; that of a session moves until the result is final
 * @param value the value that was computed from the window's records so far
 * @param isFinal whether the window has closed, so that no further update follows
 * @param <R> the type of the value
 */
public record WindowUpdate<R>(long start, long end, R value, boolean isFinal) {
    /** Returns the inclusive start of the window as an instant. */
    public Instant startInstant() {
        return EventTime.instant(start);
    }

    /** Returns the exclusive end of the window as an instant. */
    public Instant endInstant() {
        return EventTime.instant(end);
    }
}
