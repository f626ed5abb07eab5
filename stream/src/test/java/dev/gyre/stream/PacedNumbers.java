package dev.gyre.stream;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A source that emits about one number per millisecond, starting at 0, until the test calls {@link #finish}. Its job
 * therefore has records in flight however long the test takes. Consecutive runs of a job may share one instance.
 */
final class PacedNumbers implements Source<Long> {
    private static final int BATCH = 10;

    private long furthest;
    private long end = Long.MAX_VALUE;

    /** Ends the input beyond what any run has read, and returns its length, which is a multiple of 100. */
    synchronized long finish() {
        end = (furthest / 100 + 1) * 100;
        return end;
    }

    @Override
    public List<String> partitions() {
        return List.of("numbers");
    }

    @Override
    public Partition<Long> open(String name, Optional<Object> position) {
        return new Partition<>() {
            private long next = (Long) position.orElse(0L);

            @Override
            public Polled poll(Output<Long> out, int max) {
                synchronized (PacedNumbers.this) {
                    for (int i = 0; i < Math.min(BATCH, max) && next < end; i++) {
                        out.emit(next++);
                    }
                    furthest = Math.max(furthest, next);
                    return next < end ? Polled.later(Duration.ofMillis(BATCH)) : Polled.FINISHED;
                }
            }

            @Override
            public Object position() {
                return next;
            }
        };
    }
}
