package dev.gyre.stream.model;

import dev.gyre.stream.api.Retention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** A retention in the model. */
record Lifetime(long nanos, boolean isSilent) {
    Retention toRetention() {
        var timeToLive = Duration.ofNanos(nanos);
        return isSilent ? Retention.silent(timeToLive) : Retention.of(timeToLive);
    }

    /** Splits the events of one key, which are in time order, wherever the key expires. */
    static <T> List<List<T>> split(List<T> events, ToLongFunction<T> time, Optional<Lifetime> lifetime) {
        var lives = new ArrayList<List<T>>();
        long nanos = lifetime.map(Lifetime::nanos).orElse(Long.MAX_VALUE);
        for (var event : events) {
            if (lives.isEmpty()
                    || time.applyAsLong(event)
                                    - time.applyAsLong(lives.getLast().getLast())
                            > nanos) {
                lives.add(new ArrayList<>());
            }
            lives.getLast().add(event);
        }
        return lives;
    }
}
