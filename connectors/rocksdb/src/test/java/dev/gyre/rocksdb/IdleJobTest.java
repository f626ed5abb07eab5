package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftGroups;
import dev.gyre.stream.ClusterJob;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.StateStorage;
import dev.gyre.stream.api.Retention;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.query.Query;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts what the snapshots of a job cost while its state does not change, on the heap and on disk. */
@Slow
class IdleJobTest {
    private static final Duration MONTH = Duration.ofDays(30);

    private final RecordingBucket bucket = new RecordingBucket();
    private final AtomicLong limit = new AtomicLong();
    private final GatedSource source = new GatedSource(Long.MAX_VALUE, limit::get);

    @TempDir
    Path folder;

    record Nothing() {}

    /** Returns a job whose time keeps advancing, and that drops all records after the first {@code rows}. */
    private Job job(long rows, Duration tick) {
        return Job.named("idle", 8, flow -> {
            var keyed = flow.source("numbers", source)
                    .assignArrivalTime(tick)
                    .filter(number -> number < rows)
                    .keyBy("key", number -> number);
            keyed.fold("count", 0L, (count, number) -> count + 1).values().discard();
            keyed.withRetention(Retention.of(MONTH))
                    .asTable("recent")
                    .changes()
                    .values()
                    .discard();
            keyed.window(Windows.tumbling(MONTH.multipliedBy(1200)))
                    .count("total")
                    .values()
                    .discard();
            keyed.window(Windows.session(MONTH)).count("session").values().discard();
        });
    }

    private JobSettings settings(int workers, boolean isOnDisk) {
        return JobSettings.workers(workers)
                .withState(isOnDisk ? StateStorage.rocksDb().in(folder.resolve("state")) : StateStorage.heap())
                .withSnapshots(SnapshotLocation.of("s3://bucket/jobs").using(location -> bucket));
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "false, 20", "true, 2", "true, 20"})
    void idleClusterCommitsSnapshotsWithTwoRequestsAMinute(boolean isOnDisk, int busySeconds) {
        ServiceFactory<Nothing, Void> factory = node -> {
            ClusterJob.embed(
                    node,
                    RaftGroups.embed(node),
                    job(Long.MAX_VALUE, Duration.ofMillis(500)),
                    settings(3, isOnDisk).withHeartbeatTimeout(Duration.ofSeconds(8)));
            return (event, network) -> {};
        };
        var idle = Duration.ofSeconds(busySeconds + 10);
        var requests = new ArrayList<String>();
        var statuses = new ArrayList<JobControl.JobStatusOk>();
        Simulation.of(Nothing.class, factory)
                .faults(FaultPlan.NONE)
                .chaos(idle.plusSeconds(121))
                .settle(Duration.ZERO)
                .run(1, run -> {
                    for (int second = 0; second < busySeconds; second++) {
                        run.after(Duration.ofSeconds(3 + second), () -> limit.addAndGet(100));
                    }
                    run.after(idle, bucket.requests::clear);
                    run.after(idle.plusSeconds(120), () -> {
                        requests.addAll(bucket.requests);
                        run.client(JobControl.class)
                                .call("n1", new JobControl.JobStatus(), Duration.ofSeconds(1))
                                .whenDone(status -> statuses.add((JobControl.JobStatusOk) status.orThrow()));
                    });
                });
        assertThat(source.position()).isEqualTo(100L * busySeconds);
        assertThat(requests)
                .containsExactlyInAnyOrder("uploads /", "list /", "list /", "get /pointer.json", "get /pointer.json");
        assertThat(statuses.getFirst().snapshot()).isGreaterThan(100);
        assertThat(statuses.getFirst().findings()).isEmpty();
    }

    private static long snapshotOf(LocalJob running) {
        return running.fetchStatus().join().orThrow().snapshot().orElse(0L);
    }

    private void feed(int records, int snapshots, LocalJob running) {
        limit.addAndGet(records);
        await().pollInterval(Duration.ofMillis(2)).until(() -> source.position() == limit.get());
        long before = snapshotOf(running);
        await().pollInterval(Duration.ofMillis(2)).until(() -> snapshotOf(running) > before + snapshots);
    }

    private long writes() {
        return bucket.requests.stream()
                .filter(request -> request.startsWith("put"))
                .count();
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "false, 20", "true, 2", "true, 20"})
    void localJobWritesOnlyThePositionsThatMove(boolean isOnDisk, int age) throws InterruptedException {
        long rows = 200L * age;
        // At this interval, a barrier can reach a second worker before the previous commit, and it then writes a part.
        var settings = settings(1, isOnDisk).withSnapshotInterval(Duration.ofMillis(2));
        try (var running = LocalJob.start(job(rows, Duration.ofMillis(10)), settings)) {
            for (int i = 0; i < age; i++) {
                feed(200, 1, running);
            }
            feed(0, 20, running); // takes several ticks, whose watermarks release the last records
            bucket.requests.clear();
            feed(0, 30, running);
            assertThat(writes()).isZero();

            for (int i = 0; i < 3; i++) {
                feed(1, 1, running); // a part that refers to too many objects rewrites some of their state once
            }
            bucket.requests.clear();
            bucket.traffic.set(0);
            for (int i = 0; i < 10; i++) {
                feed(1, 1, running);
            }
            assertThat(writes()).as("one part and the pointer for each move").isEqualTo(20);
            assertThat(bucket.traffic.get() / 10).isBetween(500L, 4_000L);
        }
        try (var successor = LocalJob.start(job(rows, Duration.ofMillis(10)), settings)) {
            feed(1, 1, successor);
            var counts = successor.query(
                    Query.range("count", KeyRange.all().limit(10_000)).map(Long.class, Long.class));
            assertThat(counts.join().orThrow().value().orElseThrow().values())
                    .hasSize((int) rows)
                    .containsOnly(1L);
        }
    }
}
