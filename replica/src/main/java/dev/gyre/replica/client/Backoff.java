package dev.gyre.replica.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The growing pauses between attempts. */
final class Backoff {
    private static final Duration MIN = Duration.ofMillis(5);

    /** About an election timeout, so that a new leader is noticed soon. */
    private static final Duration MAX = Duration.ofMillis(200);

    private Duration next = MIN;

    Duration next() {
        var pause = next;
        next = Collections.min(List.of(pause.multipliedBy(2), MAX));
        return pause;
    }

    void reset() {
        next = MIN;
    }
}
