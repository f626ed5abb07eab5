package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.io.Sinks;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests restarting a durable job with a different number of workers. */
@Timeout(60)
class OtherWorkersTest {
    /** Far below the thirty seconds after which a silent worker is lost. */
    private static final Duration SOON = Duration.ofSeconds(15);

    private static final int LAST = 2000;

    @TempDir
    private Path folder = Path.of("");

    private final Map<Long, Long> counts = new ConcurrentSkipListMap<>();

    /** A finite source that emits one number per millisecond. */
    private record SlowSource() implements Source<Long> {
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
                    for (int i = 0; i < 10 && next < LAST; i++) {
                        out.emit(next++);
                    }
                    return next < LAST ? Polled.later(Duration.ofMillis(10)) : Polled.FINISHED;
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    private LocalJob start(LocalJob.Settings settings) throws InterruptedException {
        var job = Job.named(
                "counts",
                flow -> flow.source("numbers", new SlowSource())
                        .keyBy("rest", number -> number % 4)
                        .fold("count", 0L, (Long count, Long number) -> count + 1)
                        .entries()
                        .sink("counts", Sinks.forEach(entry -> counts.put(entry.key(), entry.value()))));
        return LocalJob.start(job, settings.snapshotEvery(Duration.ofMillis(50)).durableIn(folder));
    }

    private static List<Integer> workers(LocalJob running) {
        return ((Answer.Standing) running.status().join()).workers();
    }

    /** Waits for a snapshot, and thus for the first generation, and returns the job's workers. */
    private static List<Integer> workersAtWork(LocalJob running) {
        assertThat(running.snapshot().join()).isInstanceOf(Answer.Done.class);
        return workers(running);
    }

    @ParameterizedTest
    @CsvSource({"2, 4", "2, 1", "4, 2", "1, 2"})
    @Slow
    void jobGoesOnAtOnceOnAsManyWorkersAsItIsTold(int before, int after) throws InterruptedException {
        try (var running = start(LocalJob.Settings.workers(before))) {
            assertThat(workersAtWork(running)).hasSize(before);
        }
        try (var running = start(LocalJob.Settings.workers(after))) {
            assertThat(workersAtWork(running)).hasSize(after);
            var standing = (Answer.Standing) running.status().join();
            assertThat(standing.alive()).hasSize(after);
            assertThat(standing.generation()).as("no start was in vain").isEqualTo(2);
            assertThat(running.await(SOON)).isTrue();
        }
        assertThat(counts).isEqualTo(Map.of(0L, 500L, 1L, 500L, 2L, 500L, 3L, 500L));
    }

    @Test
    void rescaleOutlivesTheJobUntilAnotherNumberIsNamed() throws InterruptedException {
        var settings = LocalJob.Settings.workers(1).upTo(3);
        try (var running = start(settings)) {
            assertThat(running.rescale(3).join()).isInstanceOf(Answer.Done.class);
        }
        try (var running = start(settings)) {
            assertThat(workersAtWork(running)).containsExactly(0, 1, 2);
        }
        try (var running = start(LocalJob.Settings.workers(2).upTo(3))) {
            assertThat(workersAtWork(running)).containsExactly(0, 1);
        }
        try (var running = start(LocalJob.Settings.workers(2).upTo(5))) {
            assertThat(workersAtWork(running)).containsExactly(0, 1);
            assertThat(running.rescale(5).join()).isInstanceOf(Answer.Done.class);
        }
    }
}
