package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.rocksdb.Documents.Document;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.StateStorage;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SavepointLocation;
import dev.gyre.stream.checkpoint.SnapshotOrigin;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.checkpoint.StateRestorer;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.process.FunctionCalls;
import dev.gyre.stream.process.ProcessDefinition;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.state.DiskState;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.JobFrameCodec;
import dev.gyre.stream.worker.RescaleInstruction;
import dev.gyre.stream.worker.Worker;
import dev.gyre.stream.worker.WorkerHost;
import dev.gyre.stream.worker.WorkerOutput;
import dev.gyre.stream.worker.WorkerSetup;
import dev.gyre.testsupport.Slow;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the entries and bytes in each step of a worker that has one large key. */
@Slow
class BoundedStepsTest {
    private static final int GROUPS = 4;
    private static final Types TYPES = Types.builtIn().with("Document", Document.class);

    /** The documents in a portion of a restore. Re-keying decodes each twice. */
    private static final int MAX_PER_STEP = 2_000;

    @TempDir
    Path folder;

    private Disks disks = new Disks(Path.of(""));
    private final List<Object> sums = new ArrayList<>();
    private final AtomicLong limit = new AtomicLong();
    private final GatedSource source = new GatedSource(Long.MAX_VALUE, limit::get);

    record Owner(long id) {}

    record NamedOwner(long id, Optional<String> name) {}

    @BeforeEach
    void createDisks() {
        disks = new Disks(folder);
    }

    @AfterEach
    void deleteDisks() {
        disks.close();
    }

    private Job job(int entries, Object key) {
        return Job.named(
                "documents",
                GROUPS,
                flow -> flow.types(Document.class)
                        .types("Owner", key.getClass())
                        .source("numbers", source)
                        .map(number -> number < entries ? number : -1L)
                        .keyBy("key", number -> key)
                        .process("documents", Documents.KEPT)
                        .values()
                        .sink("sums", context -> (sum, time) -> sums.add(sum)));
    }

    /** A worker in a process of its own. */
    private final class Peer implements WorkerOutput {
        final int id;
        final Worker worker;
        final JobFrameCodec codec;
        final ArrayDeque<byte[]> sent = new ArrayDeque<>();
        boolean hasRescaled;
        long now;

        Peer(int id, Job job, Assignment assignment, boolean isOnDisk) {
            this.id = id;
            var plan = isOnDisk
                    ? job.plan().withBackend(disks.worker(1 << 20, job.types()).backend())
                    : job.plan();
            var snapshots = new SnapshotSettings(job.types(), String::valueOf, 1 << 16, false, Optional::empty);
            codec = new JobFrameCodec(job.plan(), job.types());
            worker = new Worker(
                    plan,
                    new WorkerSetup(
                            id,
                            1,
                            assignment,
                            Optional.empty(),
                            new RestoredState(job.types()),
                            snapshots,
                            SinkEnvironment.UNKNOWN,
                            Optional.empty()),
                    this,
                    new WorkerHost(() -> 0, () -> () -> {}));
        }

        /** Takes one frame and one step, and returns whether anything has happened. */
        boolean step(Peer other) {
            var frame = other.sent.poll();
            if (frame != null) {
                worker.receive(other.id, codec.decode(ByteBuffer.wrap(frame)));
            }
            now += 10_000_000;
            return worker.step(now, () -> now) || frame != null || !sent.isEmpty();
        }

        @Override
        public void send(int to, Frame frame) {
            sent.add(codec.encode(frame));
        }

        @Override
        public void rescaled(long version) {
            hasRescaled = true;
        }

        @Override
        public void partRepeated(long snapshot, List<String> older, SnapshotStore.Stored part) {
            throw new AssertionError("the test takes no unchanged snapshot");
        }

        @Override
        public void partWritten(long snapshot, List<String> older, List<ByteBuffer> part) {}

        @Override
        public void partitionFinished(String name, String partition) {}

        @Override
        public void ended(long version) {}
    }

    private static void runUntilIdle(Peer one, Peer other, Runnable afterStep) {
        for (boolean isBusy = true; isBusy; afterStep.run()) {
            isBusy = one.step(other);
            isBusy |= other.step(one);
        }
    }

    @ParameterizedTest
    @CsvSource({"2000, true", "20000, true", "2000, false"})
    void rescaleSendsALargeKeyInPortions(int entries, boolean isToDisk) {
        var job = job(entries, new Owner(1));
        var both = Assignment.of(1, GROUPS, List.of(0, 1));
        var leaving = new Peer(both.owner(both.group(KeyHash.of(new Owner(1)))), job, both, true);
        var staying = new Peer(1 - leaving.id, job, both, isToDisk);
        limit.set(entries);
        staying.worker.openPartition("numbers", "all");
        runUntilIdle(leaving, staying, () -> {});

        var rescale = new RescaleInstruction(
                new Rescale(both, both.rescaled(2, List.of(staying.id))),
                Map.of("numbers", Map.of("all", staying.id)),
                1);
        leaving.worker.rescale(rescale);
        staying.worker.rescale(rescale);
        var decoded = new LongSummaryStatistics();
        var codes = new TreeSet<String>();
        Documents.CREATED.set(0);
        runUntilIdle(leaving, staying, () -> {
            decoded.accept(Documents.CREATED.getAndSet(0));
            assertThat(leaving.sent.stream().mapToInt(bytes -> bytes.length).sum())
                    .isLessThan(1_100_000);
            assertThat(leaving.hasRescaled && decoded.getSum() < entries)
                    .as("has left before its state")
                    .isFalse();
            leaving.worker.progress("n").forEach(notice -> codes.add(notice.code()));
        });

        assertThat(decoded.getMax()).isLessThan(500);
        assertThat(decoded.getSum()).isEqualTo(entries);
        assertThat(leaving.hasRescaled && staying.hasRescaled).isTrue();
        assertThat(codes.contains("state-in-transit")).isEqualTo(entries > 2000);
        assertThat(leaving.worker.progress("n")).isEmpty();
        limit.incrementAndGet();
        runUntilIdle(leaving, staying, () -> {});
        assertThat(sums).containsExactly(entries * (entries - 1L) / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 20_000})
    void restoreReadsALargeKeyFromTheStoreInPortionsAlsoToRekeyIt(int entries) throws InterruptedException {
        var storage = StateStorage.rocksDb().in(folder);
        var savepoint = save(job(entries, new Owner(1)), entries);
        var renamed = new NamedOwner(1, Optional.empty());
        for (var key : List.of(new Owner(1), renamed)) {
            assertThat(restoreInSteps(job(entries, key), savepoint)).isEqualTo(entries);
        }

        limit.incrementAndGet();
        try (var running = LocalJob.start(
                job(entries, renamed).stateIn(storage),
                JobSettings.workers(2).withDataDir(folder.resolve("data")).withSnapshotInterval(Duration.ofHours(1)))) {
            Awaitility.await().until(() -> source.position() > entries);
            assertThat(running.snapshot().join()).isInstanceOf(Answer.Done.class);
        }
        assertThat(sums).as("after re-keying from whole files").containsExactly(entries * (entries - 1L) / 2);
    }

    private SavepointLocation save(Job job, int records) throws InterruptedException {
        limit.set(records);
        try (var running = LocalJob.start(
                job.stateIn(StateStorage.rocksDb().in(folder)),
                JobSettings.workers(2).withDataDir(folder.resolve("data")).withSnapshotInterval(Duration.ofHours(1)))) {
            Awaitility.await().until(() -> source.position() == records);
            assertThat(running.savepoint(folder.resolve("savepoint")).join()).isInstanceOf(Answer.Done.class);
        }
        return new SavepointLocation(folder.resolve("savepoint"));
    }

    /** Restores a savepoint without its files, and returns the number of entries. */
    private long restoreInSteps(Job job, SavepointLocation savepoint) {
        var plan = job.plan().withBackend(disks.worker(1 << 20, job.types()).backend());
        var everything = Assignment.of(1, GROUPS, List.of(0));
        var started = new Decision.GenerationStarted(
                1,
                everything,
                List.of(),
                List.of(),
                Optional.of(savepoint.open().snapshot()));
        var restorer = new StateRestorer(
                plan, job.types(), savepoint.store(Background.INLINE), 0, started, SnapshotOrigin.FOREIGN);
        var read = new CompletableFuture<RestoredState>();
        restorer.readGroupsOnDemand(() -> {});
        restorer.run(read::complete, read::completeExceptionally);
        var operators = OperatorChain.Factory.forInspection(plan)
                .create(plan.stages().getLast().root())
                .keyedOperators();
        read.resultNow().openLater(operators, everything, 0);
        for (boolean isDone = false; !isDone; ) {
            Documents.CREATED.set(0);
            long before = operators.getFirst().stateEntries();
            isDone = read.resultNow().openSome(1);
            assertThat(Documents.CREATED.get()).isLessThan(MAX_PER_STEP);
            if (operators.getFirst().usesEventTime()) {
                assertThat(operators.getFirst().stateEntries() - before).isLessThan(8000);
            }
        }
        return operators.getFirst().stateEntries();
    }

    private Job slidingCounts(Function<Long, Object> key) {
        return Job.named(
                "windows",
                GROUPS,
                flow -> flow.types("Owner", key.apply(0L).getClass())
                        .source("numbers", source)
                        .assignMillis(number -> 0L)
                        .inOrder()
                        .keyBy("key", key)
                        .window(Windows.sliding(Duration.ofSeconds(4), Duration.ofSeconds(1)))
                        .count("count")
                        .values()
                        .discard());
    }

    @ParameterizedTest
    @ValueSource(ints = {1200, 12_000})
    void slidingWindowsAreRekeyedInPortions(int keys) throws InterruptedException {
        var savepoint = save(slidingCounts(Owner::new), keys);
        assertThat(restoreInSteps(slidingCounts(id -> new NamedOwner(id, Optional.empty())), savepoint))
                .isEqualTo(4L * keys);
    }

    private static DrivenOperator filled(Documents function, DiskState.Lease lease, int entries, int keys) {
        var definition = ProcessDefinition.of(
                "test",
                function,
                List.of(ProcessDefinition.Input.DEFAULT),
                false,
                true,
                false,
                ProcessDefinition.Surroundings.NONE);
        var driven = new DrivenOperator(
                        (site, next) ->
                                List.of(new FunctionCalls(definition, function, 2, site.backend(), TYPES, next)),
                        2,
                        lease.backend(),
                        TYPES)
                .open();
        LongStream.range(0, entries).forEach(number -> driven.record(false, number % keys, number, 0));
        return driven;
    }

    private static DrivenOperator.Snapshot snapshotOf(DrivenOperator driven, DiskState.Lease lease) {
        var snapshot =
                new DrivenOperator.Snapshot(TYPES, Optional.empty(), Optional.of(new Checkpointed(lease, TYPES)));
        driven.operator.beginSnapshot(snapshot);
        driven.operator.writeGroups(Integer.MAX_VALUE);
        snapshot.files.orElseThrow().take();
        return snapshot;
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, 10_000})
    void rowsOfASecondImageAreCopiedInPortionsWithoutBeingDecoded(int entries) {
        var first = disks.worker(1 << 20, TYPES);
        var snapshot = snapshotOf(filled(Documents.KEPT, first, entries, 1), first);
        var lease = disks.worker(1 << 20, TYPES);
        var driven = filled(Documents.KEPT, lease, 0, 1);
        driven.discard();
        snapshot.files.orElseThrow().restoreInto(lease);
        Documents.CREATED.set(0);
        driven.restore(snapshot, true);

        var steps = LongStream.generate(lease::rewriteSome)
                .takeWhile(bytes -> bytes > 0)
                .summaryStatistics();
        lease.endRestore();

        assertThat(steps.getMax()).isLessThan(80_000);
        assertThat(steps.getSum()).isBetween(600L * entries, 700L * entries);
        assertThat(Documents.CREATED.get()).isZero();
        driven.record(false, 0L, -1L, 0);
        assertThat(driven.take().getFirst().value()).isEqualTo(String.valueOf(entries * (entries - 1L) / 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {1500, 15_000})
    void expiredEntriesOfALargeKeyAreRemovedInPortions(int entries) {
        var function = new Documents(Documents.KEPT.spec().withTimeToLive(Duration.ofSeconds(1)));
        var operator = filled(function, disks.worker(1 << 20, TYPES), entries, 1).operator;
        for (boolean hasMore = true; hasMore; ) {
            long before = operator.stateEntries();
            hasMore = operator.approachWatermark(Duration.ofMinutes(1).toNanos());
            assertThat(before - operator.stateEntries()).isLessThan(1100);
        }
        assertThat(operator.stateEntries()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1000, 1", "10000, 1", "1000, 1000", "10000, 10000"})
    void mutableValuesThatAreOnlyReadAreNotStoredAgain(int entries, int keys) {
        var lease = disks.worker(1 << 20, TYPES);
        var driven = filled(Documents.KEPT, lease, entries, keys);
        var before = snapshotOf(driven, lease).files.orElseThrow().image().files().stream()
                .map(file -> file.name())
                .toList();

        LongStream.range(0, keys).forEach(key -> driven.record(false, key, -1L, 0));

        var after = snapshotOf(driven, lease).files.orElseThrow().image().files();
        assertThat(driven.take()).hasSize(keys);
        assertThat(after.stream().filter(file -> file.name().endsWith(".blob") && !before.contains(file.name())))
                .isEmpty();
    }
}
