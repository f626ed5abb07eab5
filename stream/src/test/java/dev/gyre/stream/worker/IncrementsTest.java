package dev.gyre.stream.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Promise;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.transport.Frame;
import dev.gyre.testsupport.EveryCommit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests incremental snapshots: what workers write, and what is restored. */
class IncrementsTest {
    private static final int GROUPS = 256;
    private static final long KEYS = 5_000;

    /** A value large enough that only the changed keys of a group are written. */
    private static final String TEXT = "x".repeat(100);

    /** The records that the source has yet to emit. */
    private static final ArrayDeque<Long> COMING = new ArrayDeque<>();

    /** The latest emitted count of each key. */
    private static final TreeMap<Long, Long> COUNTS = new TreeMap<>();

    private static final Job JOB = Job.named(
            "counts",
            GROUPS,
            flow -> flow.source("in", new Given())
                    .keyBy("key", key -> key)
                    .fold(
                            "count",
                            List.<Object>of(0L, ""),
                            (List<Object> count, Long key) -> List.of((Long) count.getFirst() + 1, TEXT))
                    .entries()
                    .sink("out", context -> new Collected()));

    private final SnapshotStore store = new MemorySnapshots().store(Runnable::run);
    private final TreeMap<Long, Long> account = new TreeMap<>();
    private final TreeMap<Integer, Here> workers = new TreeMap<>();
    private final List<SnapshotStore.Stored> parts = new ArrayList<>();
    private final TreeMap<Integer, List<String>> older = new TreeMap<>();
    private int portionBytes = JobNodeSettings.PORTION_BYTES;
    private long generation;
    private long snapshot;
    private long nowNanos;

    /** A source that emits the queued records. */
    private static final class Given implements Source<Long> {
        @Override
        public List<String> partitions() {
            return List.of("p");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                @Override
                public Polled poll(Output<Long> out, int max) {
                    for (int i = 0; i < 100 && !COMING.isEmpty(); i++) {
                        out.emit(COMING.remove());
                    }
                    return Polled.later(Duration.ofMillis(1));
                }

                @Override
                public Object position() {
                    return 0L;
                }
            };
        }
    }

    /** A writer that collects the output. */
    private static final class Collected implements Sink.Writer<Keyed<Long, List<Object>>> {
        @Override
        public void write(Keyed<Long, List<Object>> value, long time) {
            COUNTS.put(value.key(), (Long) value.value().getFirst());
        }
    }

    /** A worker whose frames are delivered immediately. */
    private final class Here implements WorkerOutput {
        final int id;
        final Worker worker;
        int turnsUntilReady;
        boolean isReady;

        Here(int id, Assignment assignment, RestoredState restored) {
            this.id = id;
            long in = generation;
            var how = new SnapshotSettings(
                    JOB.types(), number -> number + "-of-" + id + "-in-" + in, portionBytes, true, Optional::empty);
            worker = new Worker(
                    JOB.plan(),
                    new WorkerSetup(
                            id,
                            in,
                            assignment,
                            Optional.empty(),
                            restored,
                            how,
                            SinkEnvironment.UNKNOWN,
                            Optional.empty()),
                    this,
                    new WorkerHost(() -> 0, () -> () -> {}));
        }

        @Override
        public void send(int to, Frame frame) {
            Objects.requireNonNull(workers.get(to)).worker.receive(id, frame);
        }

        @Override
        public void ready() {
            isReady = true;
        }

        @Override
        public void rescaled(long version) {}

        @Override
        public void partRepeated(long number, List<String> referredTo, SnapshotStore.Stored part) {
            older.put(id, referredTo);
            parts.add(part);
        }

        @Override
        public void partWritten(long number, List<String> referredTo, List<ByteBuffer> part) {
            older.put(id, referredTo);
            parts.add(now(store.put(number + "-of-" + id + "-in-" + generation, part)));
        }

        @Override
        public void partitionFinished(String source, String partition) {}

        @Override
        public void ended(long version) {}
    }

    private static <T> T now(Promise<T> promise) {
        return Objects.requireNonNull(promise.outcome()).orThrow();
    }

    /** Starts a generation on the given workers, from the parts of the last snapshot. */
    private void begin(Integer... ids) {
        generation++;
        workers.clear();
        var assignment = Assignment.of(generation, GROUPS, List.of(ids));
        for (int id : ids) {
            var restored = new RestoredState(JOB.types());
            for (var stored : parts) {
                var part = now(SnapshotPart.open(store, stored));
                restored.found(part.sections());
                for (var ref : part.sections()) {
                    int group = ref.section().group();
                    if (group == Section.NO_GROUP || assignment.owner(group) == id) {
                        restored.add(ref.section(), now(part.read(ref)), true);
                    }
                }
            }
            workers.put(id, new Here(id, assignment, restored));
        }
        workers.firstEntry().getValue().worker.openPartition("in", "p");
        go();
    }

    private void go() {
        do {
            nowNanos += 2_000_000;
            boolean any = true;
            while (any) { // a source that has nothing waits, and time stands still
                any = false;
                for (var here : workers.values()) {
                    here.turnsUntilReady += here.isReady ? 0 : 1;
                    any |= here.worker.step(nowNanos, () -> nowNanos);
                }
            }
        } while (!COMING.isEmpty());
    }

    private void records(Iterable<Long> keys) {
        COUNTS.clear();
        for (var key : keys) {
            COMING.add(key);
            account.merge(key, 1L, Long::sum);
        }
        go();
        COUNTS.forEach((key, count) -> assertThat(count).as("key %d", key).isEqualTo(account.get(key)));
    }

    /** Takes a snapshot, deletes the objects that it does not need, and returns the number of bytes written. */
    private long take() {
        snapshot++;
        parts.clear();
        workers.values().forEach(here -> here.worker.snapshot(snapshot, SnapshotKind.REGULAR));
        go();
        assertThat(parts).hasSameSizeAs(workers.values());
        workers.values().forEach(here -> here.worker.snapshotCommitted(snapshot));
        var needed = new TreeSet<String>();
        parts.forEach(part -> needed.add(part.name()));
        older.values().forEach(needed::addAll);
        now(store.list()).stream().filter(name -> !needed.contains(name)).forEach(name -> now(store.delete(name)));
        assertThat(now(store.list())).containsExactlyElementsOf(needed);
        return parts.stream().mapToLong(SnapshotStore.Stored::size).sum();
    }

    private static List<Long> some(Random random) {
        return random.longs(1 + random.nextInt(40), 0, KEYS).boxed().toList();
    }

    private static List<Long> all() {
        var keys = new ArrayList<Long>();
        for (long key = 0; key < KEYS; key++) {
            keys.add(key);
        }
        return keys;
    }

    @Test
    void portionInWhichNothingFitsIsRefused() {
        assertThatThrownBy(() -> new SnapshotSettings(JOB.types(), number -> "part", 0, true, Optional::empty))
                .hasMessage("a portion of a snapshot must have at least 1 byte, but had 0");
    }

    @Test
    void aSnapshotOfWhichFewGroupsHaveChangedIsSmall() {
        begin(0);
        records(all());
        long full = take();
        for (long key = 0; key < 20; key++) {
            records(List.of(key, key + 1));
            long increment = take();
            assertThat(increment).as("of %d bytes", full).isLessThan(full / 5);
            assertThat(older.get(0)).contains("1-of-0-in-1");
        }
        records(all());
        assertThat(take()).isGreaterThan(full / 2);
        assertThat(older.get(0)).isEmpty();
    }

    @Test
    void aGenerationThatBeginsWritesOnlyWhatHasChanged() {
        begin(0, 1);
        records(all());
        long full = take();
        records(List.of(7L));
        take(); // whose parts refer to those before
        for (var next : List.<Integer[]>of(new Integer[] {2}, new Integer[] {0, 2, 3}, new Integer[] {1, 3})) {
            begin(next);
            records(List.of(7L, 8L, 9L));
            assertThat(take()).as("of %d bytes", full).isLessThan(full / 5);
            assertThat(older.values()).anyMatch(objects -> !objects.isEmpty());
            older.clear();
            records(everyTwentieth(next.length));
            assertThat(take())
                    .as("of %d bytes, when each group has changed a little", full)
                    .isLessThan(full / 3);
            older.clear();
        }
        begin(0);
        records(all()); // compares each count
    }

    /**
     * Restoring a large state in one step would silence the node until it is considered lost, and likewise its
     * successor.
     */
    @Test
    void stateIsRestoredOverManyTurnsAndRecordsWaitForIt() {
        begin(0);
        records(all());
        long full = take();
        portionBytes = 500;
        COMING.addAll(all());
        begin(0, 1);
        assertThat(workers.values())
                .allSatisfy(here -> assertThat(here.turnsUntilReady).isGreaterThan(20))
                .allMatch(here -> here.isReady);
        assertThat(COUNTS)
                .hasSize((int) KEYS)
                .allSatisfy((key, count) -> assertThat(count).isEqualTo(2));
        take();
        begin(2);
        assertThat(take()).as("of %d bytes, unchanged since", full).isLessThan(full / 5);
    }

    /** Returns every twentieth key, which covers almost all groups. */
    private static List<Long> everyTwentieth(long from) {
        return all().stream().filter(key -> key % 20 == from % 20).toList();
    }

    @Test
    @EveryCommit
    void aSnapshotOfWhichEachGroupHasChangedALittleIsSmall() {
        begin(0);
        records(all());
        long full = take();
        records(everyTwentieth(0));
        take(); // from now on it is known what changes
        long written = 0;
        for (int i = 1; i <= 20; i++) {
            records(everyTwentieth(i));
            written += take();
            assertThat(older.get(0)).hasSizeBetween(1, 8);
        }
        assertThat(written)
                .as("of 20 snapshots, each of %d bytes if it were whole", full)
                .isLessThan(full * 20 / 3);
        begin(0, 1);
        records(all());
    }

    @Test
    void aGroupThatDidNotChangeIsWrittenAgainAfterASnapshotThatWasGivenUp() {
        begin(0);
        records(all());
        long full = take();
        records(all());
        workers.values().forEach(here -> here.worker.snapshot(snapshot + 1, SnapshotKind.REGULAR));
        go();
        workers.values().forEach(here -> here.worker.snapshotAborted(snapshot + 1));
        snapshot++;
        assertThat(take()).isGreaterThan(full / 2);
        assertThat(older.get(0)).isEmpty();
        begin(0);
        records(all());
    }

    /** Later snapshots would otherwise lack the changes that were written for the aborted one. */
    @Test
    @EveryCommit
    void changesAreWrittenAgainAfterASnapshotThatWasGivenUp() {
        var random = new Random(2);
        portionBytes = 500; // so that records come between them
        begin(0, 1);
        records(all());
        for (int i = 0; i < 30; i++) {
            take();
            records(some(random));
            long givenUp = ++snapshot;
            workers.values().forEach(here -> here.worker.snapshot(givenUp, SnapshotKind.REGULAR));
            some(random)
                    .forEach(
                            key -> { // some change while they are taken down
                                COMING.add(key);
                                account.merge(key, 1L, Long::sum);
                            });
            for (int steps = random.nextInt(6); steps > 0 || !COMING.isEmpty(); steps--) {
                nowNanos += 2_000_000;
                workers.values().forEach(here -> here.worker.step(nowNanos, () -> nowNanos));
            }
            boolean isToldLate = random.nextBoolean(); // the barrier of the next snapshot may come first
            if (isToldLate) {
                take();
                begin(0, 1);
                records(all()); // compares each count
            } else {
                workers.values().forEach(here -> here.worker.snapshotAborted(givenUp));
                go();
            }
        }
    }

    @Test
    @EveryCommit
    void whatManySnapshotsHaveWrittenIsRestoredAtOtherScales() {
        var random = new Random(1);
        int referred = 0;
        begin(0);
        records(all());
        for (var next : List.<Integer[]>of(
                new Integer[] {1, 2, 3}, new Integer[] {2}, new Integer[] {0, 2}, new Integer[] {1})) {
            take();
            assertThat(older.values()).as("of a generation that began").allMatch(List::isEmpty);
            for (int i = 0; i < 12; i++) {
                records(some(random));
                take();
                referred += older.values().stream().mapToInt(List::size).sum();
            }
            older.clear();
            begin(next);
            records(all());
        }
        assertThat(referred).isGreaterThan(100);
    }
}
