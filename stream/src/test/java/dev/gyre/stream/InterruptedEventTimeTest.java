package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.stream.api.Windows;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.io.Sinks;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A job that is stopped, resumed and rescaled at random has the late records and the windows of a plain computation.
 * In strict mode that holds for any partitions and batches, and otherwise for one partition that is read one record at
 * a time.
 */
@EveryCommit
class InterruptedEventTimeTest {
    private static final long WINDOW_MILLIS = 10;
    private static final long YEAR_2096 = 3_976_214_400_000L;
    private static final int KEYS = 5;

    @TempDir
    private Path folder;

    record Event(int id, long millis) {}

    @Test
    @Sweep
    void strictLatenessDependsOnlyOnThePartitions() {
        Seeds.of(2, 20).forEachRandom(random -> new Run(random, true).check(folder));
    }

    @Test
    @Sweep
    void interruptionsDoNotChangeWhichRecordsAreLate() {
        Seeds.of(1, 10).forEachRandom(random -> new Run(random, false).check(folder));
    }

    private static final class Run {
        private final Random random;
        private final boolean isStrict;
        private final long bound;
        private final List<String> partitions;
        private final GrowingSource<Event> source;
        // Sets, because these sinks repeat their output after a stop without a snapshot.
        private final Set<Integer> late = new ConcurrentSkipListSet<>();
        private final Set<String> results = new ConcurrentSkipListSet<>();

        private final TreeMap<String, Long> latest = new TreeMap<>();
        private final Set<Integer> expectedLate = new TreeSet<>();
        private final TreeMap<String, Long> expectedCounts = new TreeMap<>();
        private int nextId;

        Run(Random random, boolean isStrict) {
            this.random = random;
            this.isStrict = isStrict;
            this.bound = random.nextInt(8);
            this.partitions = IntStream.range(0, isStrict ? 2 + random.nextInt(4) : 1)
                    .mapToObj(i -> "p" + i)
                    .toList();
            var sizes = new Random(random.nextLong());
            this.source = new GrowingSource<>(() -> isStrict ? 1 + sizes.nextInt(20) : 1, partitions);
        }

        void check(Path parent) {
            try {
                live(Files.createTempDirectory(parent, "run"));
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            assertThat(late).isEqualTo(expectedLate).isNotEmpty();
            assertThat(results)
                    .containsExactlyInAnyOrderElementsOf(expectedCounts.entrySet().stream()
                            .map(Object::toString)
                            .toList());
        }

        private void live(Path folder) throws Exception {
            for (int run = 0; run < 2; run++) {
                try (var running = start(folder)) {
                    append();
                    assertThat(running.rescale(1 + random.nextInt(3)).get()).isInstanceOf(Answer.Done.class);
                    append();
                    assertThat(running.snapshot().get()).isInstanceOf(Answer.Done.class);
                    if (random.nextBoolean()) {
                        append();
                    }
                }
            }
            try (var running = start(folder)) {
                append();
                source.finish();
                running.await();
            }
        }

        private LocalJob start(Path folder) throws InterruptedException {
            var job = Job.named("counts", flow -> {
                var timestamps = flow.source("events", source)
                        .assignMillis(Event::millis)
                        .lateTo(stream -> stream.sink("late", Sinks.forEach(event -> late.add(event.id()))));
                flow.types(Event.class);
                (isStrict ? timestamps.strict() : timestamps)
                        .maxOutOfOrderness(Duration.ofMillis(bound))
                        .keyBy("key", event -> event.id() % KEYS)
                        .window(Windows.tumbling(Duration.ofMillis(WINDOW_MILLIS)))
                        .count("count")
                        .entries()
                        .sink("results", Sinks.forEach(entry -> {
                            long start = entry.value().startInstant().toEpochMilli();
                            results.add(entry.key() + " at " + start + "="
                                    + entry.value().value());
                        }));
            });
            var settings = JobSettings.workers(1 + random.nextInt(3));
            // After a restart, the watermark stands still until the source has been listed, so a record could escape
            // it.
            boolean awaitsWatermark = !isStrict && !latest.isEmpty();
            source.setPaused(awaitsWatermark);
            var running = LocalJob.start(
                    job,
                    settings.withMaxWorkers(3)
                            .withRestarts(0)
                            .withDataDir(folder)
                            .withSnapshotInterval(Duration.ofHours(1)));
            if (awaitsWatermark) {
                await().until(() -> running.metrics().operators().stream()
                        .anyMatch(operator -> operator.stage().equals("events")
                                && operator.watermarkNanos().isPresent()));
                source.setPaused(false);
            }
            return running;
        }

        /** Appends records to each partition. The first is often late, which tests what the partition remembers. */
        private void append() throws InterruptedException {
            for (var partition : partitions) {
                var events = new ArrayList<Event>();
                for (int i = 0, count = 2 + random.nextInt(12); i < count; i++) {
                    long before = latest.getOrDefault(partition, 1_700_000_000_000L + random.nextInt(100));
                    long millis = i == 0 ? before - random.nextInt(30) : before - 10 + random.nextInt(20);
                    events.add(expect(partition, random.nextInt(25) == 0 ? YEAR_2096 : millis));
                }
                source.append(partition, events);
            }
            source.awaitRead();
        }

        private Event expect(String partition, long millis) {
            var event = new Event(nextId++, millis);
            if (millis < latest.getOrDefault(partition, 0L) - bound) {
                expectedLate.add(event.id());
            } else {
                expectedCounts.merge(event.id() % KEYS + " at " + (millis - millis % WINDOW_MILLIS), 1L, Long::sum);
            }
            if (millis != YEAR_2096) {
                latest.merge(partition, millis, Math::max);
            }
            return event;
        }
    }
}
