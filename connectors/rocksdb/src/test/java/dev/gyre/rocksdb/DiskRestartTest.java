package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.stream.Job;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.StateStorage;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.State;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.io.Sinks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the size of the first snapshot after a restart with state on disk, and that the job can resume from it. */
class DiskRestartTest {
    private static final int KEYS = 400;
    private static final String BALLAST = "x".repeat(1_000);
    private static final long STATE_BYTES = (long) KEYS * BALLAST.length();

    private final AtomicLong limit = new AtomicLong();
    private final ConcurrentLinkedQueue<Boolean> checks = new ConcurrentLinkedQueue<>();

    @TempDir
    Path folder;

    record Last(long number, String ballast) {}

    /** Stores the last number of each key, except that some remove the state, and reports whether it has found the right one. */
    private static void remember(long key, long number, State<Last> last, Output<Boolean> out) {
        long previous = number - KEYS;
        out.emit(last.orElse(new Last(-1, "")).number() == (previous < 0 || removes(previous) ? -1 : previous));
        if (removes(number)) {
            last.clear();
        } else {
            last.set(new Last(number, BALLAST));
        }
    }

    private static boolean removes(long number) {
        return number >= KEYS && number % 3 == 0;
    }

    /** Starts the job, takes a snapshot after each number of further records, and returns the size of the last one. */
    private long run(StateStorage storage, int... records) throws InterruptedException {
        var job = Job.named(
                "last numbers",
                4,
                flow -> flow.types(Last.class)
                        .source("numbers", new GatedSource(Long.MAX_VALUE, limit::get))
                        .keyBy("key", number -> number % KEYS)
                        .<Last, Boolean>stateful("last", DiskRestartTest::remember)
                        .values()
                        .sink("checks", Sinks.collecting(checks)));
        var settings =
                LocalJob.Settings.workers(1).snapshotEvery(Duration.ofHours(1)).durableIn(folder.resolve("data"));
        var patiently = await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1));
        try (var running = LocalJob.start(job.stateIn(storage), settings)) {
            for (int count : records) {
                limit.addAndGet(count);
                patiently.until(() -> checks.size() == limit.get());
                long before = running.metrics().snapshots().completed();
                assertThat(running.snapshot().join()).isInstanceOf(Answer.Done.class);
                patiently.until(() -> running.metrics().snapshots().completed() > before);
            }
            assertThat(checks).containsOnly(true);
            return running.metrics().snapshots().lastBytes().orElseThrow();
        }
    }

    private StateStorage disk() {
        return StateStorage.rocksDb()
                .in(folder.resolve("state"))
                .withNativeBytes(8 << 20)
                .withCacheBytes(20_000);
    }

    @Test
    void stateThatHasGrownByChangesIsNotWrittenAgain() throws InterruptedException {
        run(disk(), 40, 90, 90, 90, 90);
        assertThat(run(disk(), 5)).isLessThan(STATE_BYTES / 10);
        run(disk(), KEYS);
    }

    @Test
    void heapAndDiskContinueEachOthersChains() throws InterruptedException {
        run(StateStorage.heap(), KEYS);
        for (var storage : List.of(disk(), StateStorage.heap(), disk())) {
            assertThat(run(storage, 2)).isLessThan(STATE_BYTES * 2 / 3);
        }
        run(StateStorage.heap(), KEYS);
    }
}
