package dev.gyre.stream.testing;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/**
 * A log whose partitions get their records at fixed times of a simulation, as a source.
 *
 * @param entries all records that it is going to have, in the order of their appending
 * @param created by partition, when it appears
 */
record LiveLog(Kind kind, SortedMap<String, Long> created, List<Entry> entries, LongSupplier clock)
        implements Source<Long> {
    private static final Duration INTERVAL = Duration.ofMillis(200);

    /** How long a source that works in the background takes to answer a refresh. */
    private static final long DELAY_NANOS = 30_000_000;

    /** The ways in which sources learn about their input. */
    enum Kind {
        /** Like a folder: it grows, and each listing and poll looks at the log. */
        DIRECT,
        /** Like Kafka: it grows, and knows the log as it was at the last full second, or at the last refresh. */
        CACHED,
        /** Written against 0.4.0: it has fixed partitions, and offers no refresh. */
        RELEASED
    }

    /**
     * One record, which the source emits as its id.
     *
     * @param time its timestamp in milliseconds
     */
    record Entry(long id, String partition, long time, long appendedNanos) {}

    /** The time up to which a source or a partition knows the log. */
    private final class View {
        private long refreshedNanos;

        long asOfNanos() {
            long now = clock.getAsLong();
            return kind == Kind.CACHED ? Math.max(refreshedNanos, now - now % 1_000_000_000) : now;
        }

        Optional<Refresh> refresh() {
            long askedNanos = clock.getAsLong();
            return switch (kind) {
                case DIRECT -> Optional.of(Refresh.DONE);
                case RELEASED -> Optional.empty();
                case CACHED ->
                    Optional.of(() -> {
                        boolean isDone = clock.getAsLong() >= askedNanos + DELAY_NANOS;
                        refreshedNanos = isDone ? Math.max(refreshedNanos, askedNanos) : refreshedNanos;
                        return isDone;
                    });
            };
        }
    }

    @Override
    public List<String> partitions() {
        return created.keySet().stream()
                .filter(name -> created.get(name) <= clock.getAsLong())
                .toList();
    }

    @Override
    public Optional<Refresh> refreshPartitions() {
        return new View().refresh();
    }

    @Override
    public Optional<Duration> listedEvery() {
        return kind == Kind.RELEASED ? Optional.empty() : Optional.of(Duration.ofSeconds(2));
    }

    @Override
    public Partition<Long> open(String name, Optional<Object> position) {
        var own = entries.stream().filter(entry -> entry.partition.equals(name)).toList();
        var view = new View();
        view.refreshedNanos = clock.getAsLong();
        return new Partition<>() {
            private int next = (Integer) position.orElse(0);

            @Override
            public Polled poll(Output<Long> out, int max) {
                for (int left = Math.min(max, 3);
                        next < own.size() && own.get(next).appendedNanos <= view.asOfNanos();
                        left--) {
                    if (left == 0) {
                        return Polled.MORE;
                    }
                    out.emit(own.get(next++).id);
                }
                return Polled.later(INTERVAL);
            }

            @Override
            public Optional<Refresh> refreshStatus() {
                return view.refresh();
            }

            @Override
            public Object position() {
                return next;
            }
        };
    }
}
