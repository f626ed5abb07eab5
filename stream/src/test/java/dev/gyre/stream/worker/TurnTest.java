package dev.gyre.stream.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Codec;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.transport.Frame;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a worker schedules its stages, with two workers that each read an endless partition. */
class TurnTest {
    private static final int GROUPS = 64;
    private static final long WINDOW_KEYS = 100_000;

    private final TreeMap<String, Long> read = new TreeMap<>();
    private final TreeMap<Integer, Worker> workers = new TreeMap<>();
    private long written;
    /** The total number of records written when the barrier arrived, by worker. */
    private final TreeMap<Integer, Long> atBarrier = new TreeMap<>();

    private boolean isDry;
    /** The clock of all workers, which advances only while a record is written. */
    private long nowNanos;

    private long nanosARecord;
    private long statesWritten;
    private int portionBytes = JobNodeSettings.PORTION_BYTES;

    /** An endless source of numbers, which the test can pause. */
    private final class Endless implements Source<Long> {
        @Override
        public List<String> partitions() {
            return List.of("0", "1");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next;

                @Override
                public Polled poll(Output<Long> out, int max) {
                    if (isDry) {
                        return Polled.later(Duration.ofMillis(1));
                    }
                    for (int i = 0; i < max; i++) {
                        out.emit(next++);
                    }
                    read.merge(name, (long) max, Long::sum);
                    return Polled.MORE;
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    private final class Counting implements Sink<Long> {
        @Override
        public Writer<Long> open(Context context) {
            return new Writer<>() {
                @Override
                public void write(Long value, long time) {
                    written++;
                    nowNanos += nanosARecord;
                }

                @Override
                public Optional<Object> prepare(long snapshot) {
                    atBarrier.put(context.worker(), written);
                    return Optional.empty();
                }
            };
        }
    }

    /** An output that delivers frames immediately. */
    private record Direct(int from, TreeMap<Integer, Worker> workers) implements WorkerOutput {
        @Override
        public void send(int to, Frame frame) {
            Objects.requireNonNull(workers.get(to)).receive(from, frame);
        }

        @Override
        public void rescaled(long version) {}

        @Override
        public void partRepeated(long snapshot, List<String> older, SnapshotStore.Stored part) {}

        @Override
        public void partWritten(long snapshot, List<String> older, List<ByteBuffer> part) {}

        @Override
        public void partitionFinished(String source, String partition) {}

        @Override
        public void ended(long version) {}
    }

    /**
     * Starts the workers.
     *
     * @param oneOf only one in this many numbers is kept
     */
    private void begin(long oneOf) {
        begin(oneOf, Long.MAX_VALUE);
    }

    private void begin(long oneOf, long keys) {
        var job = Job.named(
                "turns",
                GROUPS,
                flow -> flow.source("in", new Endless())
                        .filter(number -> number % oneOf == 0)
                        .keyBy("key", number -> number % keys)
                        .fold("sum", 0L, (sum, number) -> sum + number)
                        .sink("out", new Counting()));
        begin(job);
    }

    private void begin(Job job) {
        var assignment = Assignment.of(1, job.plan().groups(), List.of(0, 1));
        var how = new SnapshotSettings(
                job.types(), snapshot -> "snapshot-" + snapshot, portionBytes, true, Optional::empty);
        for (int id : assignment.workers()) {
            var restored = new RestoredState(Types.builtIn());
            var setup = new WorkerSetup(
                    id, 1, assignment, Optional.empty(), restored, how, SinkEnvironment.UNKNOWN, Optional.empty());
            workers.put(
                    id,
                    new Worker(job.plan(), setup, new Direct(id, workers), new WorkerHost(() -> 0, () -> () -> {})));
        }
        workers.forEach((id, worker) -> worker.openPartition("in", id.toString()));
    }

    private long read(int partition) {
        return read.getOrDefault(Integer.toString(partition), 0L);
    }

    /** Runs one turn of the first worker, and {@code ofTheOther} turns of the second. */
    private void turns(int ofTheOther) {
        workers.get(0).step(0, () -> 0);
        for (int i = 0; i < ofTheOther; i++) {
            workers.get(1).step(0, () -> 0);
        }
    }

    @Test
    @Slow
    void whoIsSlowReadsLessAndTheOtherMore() {
        begin(1);
        for (int i = 0; i < 250; i++) {
            turns(4);
        }
        assertThat(read(1)).isGreaterThan(3 * read(0));
        long before = read(0);
        for (int i = 0; i < 20; i++) {
            turns(4);
        }
        assertThat(read(0)).as("read of a partition that does not stand still").isGreaterThan(before);
        assertThat(written).as("what is on its way is bounded").isGreaterThan((read(0) + read(1)) * 9 / 10);
    }

    @Test
    @Slow
    void whoAreAlikeReadAlike() {
        begin(1);
        for (int i = 0; i < 250; i++) {
            turns(1);
        }
        assertThat(read(0)).isBetween(read(1) * 9 / 10, read(1) * 11 / 10);
    }

    @Test
    void whatIsGatheredWaitsForSomeTurnsOnlyHoweverMuchThereIsToDo() {
        begin(Batch.CAPACITY);
        for (int i = 0; i < 40; i++) {
            turns(1);
        }
        long ofInterest = (read(0) + read(1)) / Batch.CAPACITY;
        assertThat(written).isBetween(ofInterest / 2, ofInterest);
    }

    /** A worker that wakes to poll its source and finds nothing needs one turn, not two. */
    @Test
    void whoFindsNothingHasNothingMoreToDo() {
        begin(1);
        isDry = true;
        var worker = workers.get(0);
        worker.step(0, () -> 0);
        for (long millis = 2; millis < 10; millis++) {
            long now = millis * 1_000_000;
            assertThat(worker.step(now, () -> now)).isFalse();
        }
        isDry = false;
        assertThat(worker.step(20_000_000, () -> 20_000_000)).isTrue();
    }

    @Test
    void whoHasMoreToReadGoesOnThoughNobodyIsSentAnything() {
        begin(Long.MAX_VALUE);
        for (int i = 0; i < 20; i++) {
            assertThat(workers.get(0).step(0, () -> 0)).isTrue();
        }
        assertThat(read(0)).isGreaterThanOrEqualTo(20L * Batch.CAPACITY);
    }

    /** Otherwise each group would have to be copied before a record could change it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    @EveryCommit
    void stateThatABarrierHasPassedIsTakenDownBeforeMoreRecordsAreTaken(int ahead) {
        begin(1);
        for (int i = 0; i < 20; i++) {
            turns(1);
        }
        for (int i = 0; i < ahead; i++) {
            workers.get(1).step(0, () -> 0); // in which round of its turn the first takes the barrier
        }
        workers.values().forEach(worker -> worker.snapshot(1, SnapshotKind.REGULAR));
        for (int i = 0; i < 20; i++) {
            workers.get(1).step(0, () -> 0); // there are records behind its barrier when the other looks
        }
        while (!atBarrier.containsKey(0)) {
            workers.get(0).step(0, () -> 0);
        }
        assertThat(written).isEqualTo(atBarrier.get(0));
        turns(1);
        assertThat(written).as("records go on").isGreaterThan(atBarrier.get(0));
    }

    /** Starts a job that counts in windows of {@link #WINDOW_KEYS} numbers, in which every number is a key. */
    private void beginWindows() {
        Aggregate<Long, Count, Long> counting = Aggregate.of(
                () -> new Count(0),
                (count, number) -> new Count(count.value + 1),
                (one, other) -> new Count(one.value + other.value),
                Count::value);
        begin(Job.named(
                "turns",
                flow -> flow.types(Count.class, new CountCodec())
                        .source("in", new Endless())
                        .assignTimestamps(number -> number)
                        .inOrder()
                        .keyBy("key", number -> number)
                        .window(Windows.tumbling(Duration.ofNanos(WINDOW_KEYS)))
                        .aggregate("count", counting)
                        .map(WindowResult::value)
                        .sink("out", new Counting())));
    }

    private record Count(long value) {}

    /** A codec that takes 0.1 ms for each value. */
    private final class CountCodec implements Codec<Count> {
        @Override
        public void write(Count count, BytesOut out) {
            nowNanos += 100_000;
            statesWritten++;
            out.writeLong(count.value);
        }

        @Override
        public Count read(BytesIn in) {
            return new Count(in.readLong());
        }
    }

    /** Steps all workers until {@code isDone}, and returns the duration of the longest step. */
    private Duration longestStepUntil(BooleanSupplier isDone) {
        long longest = 0;
        while (!isDone.getAsBoolean()) {
            for (var worker : workers.values()) {
                long begin = nowNanos;
                worker.step(begin, () -> nowNanos);
                longest = Math.max(longest, nowNanos - begin);
            }
        }
        return Duration.ofNanos(longest);
    }

    /** A worker's share of the window takes five seconds to fire. */
    @Test
    @EveryCommit
    void largeWindowFiresOverManySteps() {
        beginWindows();
        nanosARecord = 100_000;
        assertThat(longestStepUntil(() -> written >= WINDOW_KEYS)).isLessThan(Duration.ofMillis(500));
        assertThat(written).isEqualTo(WINDOW_KEYS);
    }

    /** A worker's share of the window takes two seconds to write, and any batch of records changes most of it. */
    @Test
    @EveryCommit
    void stateThatCannotBeFrozenIsWrittenOverManySteps() {
        portionBytes = 1 << 10;
        beginWindows();
        longestStepUntil(() -> read(0) >= WINDOW_KEYS / 2);
        workers.values().forEach(worker -> worker.snapshot(1, SnapshotKind.REGULAR));
        assertThat(longestStepUntil(() -> statesWritten >= WINDOW_KEYS / 2)).isLessThan(Duration.ofMillis(500));
    }

    /** A state that fills a portion of a snapshot, and takes long to write. */
    private record Large(long sum) {}

    private final class SlowCodec implements Codec<Large> {
        @Override
        public void write(Large value, BytesOut out) {
            nowNanos += 100_000_000;
            statesWritten++;
            out.writeLong(value.sum);
            out.writeBytes(new byte[JobNodeSettings.PORTION_BYTES]);
        }

        @Override
        public Large read(BytesIn in) {
            var value = new Large(in.readLong());
            in.readBytes();
            return value;
        }
    }

    /** The records after the barrier are for a few keys, since a group's values are packed before a record may change them. */
    @Test
    @Slow
    void recordsGetAsMuchTimeAsASnapshotOfLargeGroups() {
        begin(Job.named(
                "turns",
                GROUPS,
                flow -> flow.types(Large.class, new SlowCodec())
                        .source("in", new Endless())
                        .keyBy("key", number -> number < GROUPS ? number : number % 8)
                        .fold("sum", new Large(0), (large, number) -> new Large(large.sum + number))
                        .map(Large::sum)
                        .sink("out", new Counting())));
        nanosARecord = 10_000;
        var clocks = new long[workers.size()]; // or one worker would wait while the other writes
        Runnable turn = () -> workers.forEach((id, worker) -> {
            nowNanos = clocks[id];
            worker.step(nowNanos, () -> nowNanos);
            clocks[id] = nowNanos;
        });
        while (written < 100_000) {
            turn.run();
        }
        workers.values().forEach(worker -> worker.snapshot(1, SnapshotKind.REGULAR));
        long statesBefore = statesWritten;
        long writtenBefore = written;
        long begin = clocks[0] + clocks[1];
        while (statesWritten < statesBefore + GROUPS / 2) {
            turn.run();
        }
        assertThat((written - writtenBefore) * nanosARecord).isGreaterThan((clocks[0] + clocks[1] - begin) / 10);
    }

    /**
     * Checks that slow records delay a barrier only briefly.
     *
     * @param keys the number of keys; with one, all records from both workers go to the same worker
     */
    @ParameterizedTest
    @CsvSource({"20,1", "20,1000000", "1,1", "1,1000000"})
    @Slow
    void barrierWaitsForAMomentHoweverLongARecordTakes(long millisARecord, long keys) {
        nanosARecord = 1000;
        begin(1, keys);
        Runnable turn = () -> workers.values().forEach(worker -> worker.step(nowNanos, () -> nowNanos));
        while (nowNanos < 1_000_000_000L) {
            turn.run();
        }
        nanosARecord = millisARecord * 1_000_000;
        // What both had on its way to one when it became slow is worked off first.
        for (long before = written; written < before + 50_000; ) {
            turn.run();
        }
        long begin = nowNanos;
        workers.values().forEach(worker -> worker.snapshot(1, SnapshotKind.REGULAR));
        for (int i = 0; atBarrier.size() < workers.size() && i < 100_000; i++) {
            turn.run();
        }
        assertThat(atBarrier).hasSize(2);
        assertThat(Duration.ofNanos(nowNanos - begin)).isLessThan(Duration.ofSeconds(1));
    }
}
