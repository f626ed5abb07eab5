package dev.gyre.stream.files;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.TransientFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Repeats a task of a background thread for as long as its store is unavailable, and tells other threads why it waits. */
final class Retries {
    private static final long FIRST_PAUSE_MILLIS = 100;

    /** The pause doubles up to this, so that a server that throttles can recover, and the end of an outage is still noticed soon. */
    private static final long MAX_PAUSE_MILLIS = 5_000;

    private static final Logger log = SafeLogger.of(Retries.class);

    private volatile Optional<String> outage = Optional.empty();
    private long pauseMillis = FIRST_PAUSE_MILLIS;

    /**
     * Runs an idempotent task until it succeeds, or throws anything but a {@link TransientFailure}.
     *
     * @param pause waits, and returns false if the task is no longer needed. The last failure is then thrown
     */
    void run(Runnable task, Predicate<Duration> pause) {
        var unused = get(
                () -> {
                    task.run();
                    return true;
                },
                pause);
    }

    /** Runs a task as {@link #run} does, and returns its result. */
    <R> R get(Supplier<R> task, Predicate<Duration> pause) {
        while (true) {
            try {
                var result = task.get();
                succeeded();
                return result;
            } catch (RuntimeException e) {
                if (!TransientFailure.isIn(e)) { // a format may have wrapped it
                    throw e;
                }
                log.debug("A request has failed, and will be repeated", e);
                outage = Optional.of(String.valueOf(e.getMessage()));
                if (!pause.test(Duration.ofMillis(pauseMillis))) {
                    throw e;
                }
                pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
            }
        }
    }

    /** Notes that the store has answered. Only the thread that runs the tasks may call this method. */
    void succeeded() {
        pauseMillis = FIRST_PAUSE_MILLIS;
        outage = Optional.empty();
    }

    /** Returns the last failure, until the store answers again. Any thread may call this method. */
    Optional<String> outage() {
        return outage;
    }
}
