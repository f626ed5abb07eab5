package dev.gyre.operator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.operator.api.PodSettings;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/** The programs that pods can run, with their input and their output. Each counts numbers by key, one number a second. */
final class Images {
    /** An image whose container exits at once. */
    static final String CRASHING = "crashing";

    /** A program that does not fit the job's state. */
    static final String REFUSED = "refused";

    static final String THROWING = "throwing";
    static final String HANGING = "hanging";
    static final String BAD_CREDENTIALS = "bad-credentials";

    private static final int KEYS = 16;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    final MemoryStore store = new MemoryStore();

    /** The images whose function never returns. One that has worked may be added, as if it had met a record that it hangs on. */
    final Set<String> hanging = new TreeSet<>(Set.of(HANGING));

    private final LongSupplier clock;
    private final TreeMap<Long, List<String>> staged = new TreeMap<>();
    private final List<String> output = new ArrayList<>();
    private long lastTransaction;
    private long committedNanos;
    private long limit = Long.MAX_VALUE;

    Images(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns the job of a pod, which runs {@code hang} in place of blocking its thread. */
    Job job(PodSettings settings, Runnable hang) {
        var image = settings.image();
        var job = Job.named(
                "counts",
                image.equals(REFUSED) ? 16 : 8,
                flow -> flow.source("numbers", new Numbers())
                        .keyBy("key", number -> number % KEYS)
                        .fold("count", 0L, (count, number) -> {
                            if (image.equals(THROWING)) {
                                throw new IllegalStateException("a mistake in the program");
                            }
                            if (hanging.contains(image)) {
                                hang.run();
                            }
                            return count + 1;
                        })
                        .entries()
                        .map(entry -> entry.key() + " " + entry.value())
                        .sink("lines", (Sink<String>) Transactions::new));
        var snapshots = settings.snapshots();
        return snapshots == null
                ? job
                : job.snapshotsIn(
                        store.location(snapshots.location(), !BAD_CREDENTIALS.equals(snapshots.credentialsSecret())));
    }

    /** Returns when a sink last learned of a committed snapshot. */
    long committedNanos() {
        return committedNanos;
    }

    /** Lets the input end with the number that is due in a few seconds. */
    void endInput() {
        limit = Math.min(limit, clock.getAsLong() / NANOS_PER_SECOND + 3);
    }

    boolean hasAllOutput() {
        return output.size() >= limit;
    }

    void assertExact() {
        assertThat(output.stream().sorted().toList())
                .isEqualTo(LongStream.range(0, limit)
                        .mapToObj(number -> number % KEYS + " " + (number / KEYS + 1))
                        .sorted()
                        .toList());
    }

    private final class Numbers implements Source<Long> {
        @Override
        public List<String> partitions() {
            return List.of("all");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(0L);

                @Override
                public Polled poll(Output<Long> out, int max) {
                    long end = Math.min(limit, clock.getAsLong() / NANOS_PER_SECOND);
                    for (int i = 0; i < max && next < end; i++) {
                        out.emit(next++);
                    }
                    return next < end ? Polled.MORE : Polled.later(Duration.ofSeconds(4));
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    /** A writer whose committable is the list of its open transactions. */
    private final class Transactions implements Sink.Writer<String> {
        private final List<String> lines = new ArrayList<>();
        private final TreeMap<Long, Long> bySnapshot = new TreeMap<>();

        Transactions(Sink.Context context) {
            context.prepared().forEach(this::commit);
        }

        @Override
        public void write(String line, long time) {
            lines.add(line);
        }

        @Override
        public Optional<Object> prepare(long snapshot) {
            if (!lines.isEmpty()) {
                staged.put(++lastTransaction, List.copyOf(lines));
                bySnapshot.put(snapshot, lastTransaction);
                lines.clear();
            }
            return Optional.of(new ArrayList<>(bySnapshot.values()));
        }

        @Override
        public void committed(long snapshot) {
            committedNanos = clock.getAsLong();
            var due = bySnapshot.headMap(snapshot, true);
            commit(List.copyOf(due.values()));
            due.clear();
        }

        @Override
        public void commit(Object prepared) {
            for (var transaction : (List<?>) prepared) {
                Optional.ofNullable(staged.remove((Long) transaction)).ifPresent(output::addAll);
            }
        }
    }
}
