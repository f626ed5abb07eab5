package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.rocksdb.DrivenOperator.Emitted;
import dev.gyre.rocksdb.DrivenOperator.Snapshot;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.KeyedFunction;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.TimedFunction;
import dev.gyre.stream.api.TimedState;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.graph.Operators;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.GuardedFunctions;
import dev.gyre.stream.process.TtlFunction;
import dev.gyre.stream.state.DiskState;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.window.Aggregates;
import dev.gyre.stream.window.IntervalBounds;
import dev.gyre.stream.window.WindowSettings;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares timers, sessions, interval joins and sliding windows on disk with an undisturbed run on the heap, through
 * snapshots, kills, moves, re-keying and switches of storage.
 */
class TimedOperatorsTest {
    private static final Seeds SEEDS = Seeds.of(4, 40);
    private static final int STEPS = 600;

    /** From no cache at all to one that holds everything. */
    private static final long[] CACHE_BYTES = {0, 8 << 10, 64 << 10, 64 << 20};

    private static final Types TYPES = Types.builtIn().with(Name.class, Event.class);

    private Disks disks;

    record Name(String text) {}

    record Event(int number) {}

    enum Kind {
        TIMERS(single(Operators.timers("test", new Deadlines(false)))),
        GUARDED_TIMERS(single(Operators.timers("test", GuardedFunctions.timed("test", new Deadlines(true))))),
        TIME_TO_LIVE(single(Operators.timers("test", new TtlFunction<>(150, previousEvent())))),
        SESSIONS(windows(new Windows.Session(12), 0, events())),
        LATE_SESSIONS(windows(new Windows.Session(40), 25, Aggregates.guarded("test", checkedEvents()))),
        INTERVAL_JOIN(TimeOperators.join(
                WindowSettings.of("test", 0, true), new IntervalBounds(30, 90), (left, right) -> List.of(left, right))),
        SLIDING(windows(new Windows.Aligned(100, 15), 0, events())),
        LATE_SLIDING(windows(new Windows.Aligned(90, 30), 25, new Aggregates.Count<>()));

        @SuppressWarnings("ImmutableEnumChecker") // it only creates operators
        final Vertex.PortsFactory factory;

        Kind(Vertex.PortsFactory factory) {
            this.factory = factory;
        }

        /** Returns false if results pass through the table of a window, whose order of keys depends on the backend. */
        boolean ordersKeys() {
            return this != SLIDING && this != LATE_SLIDING;
        }
    }

    private static Vertex.PortsFactory single(Vertex.OperatorFactory factory) {
        return (site, next) -> List.of(factory.create(site, next));
    }

    private static Vertex.PortsFactory windows(Windows windows, long lateness, Aggregate<?, ?, ?> aggregate) {
        return single(TimeOperators.windows(WindowSettings.of("test", lateness, true), windows, aggregate));
    }

    /** Returns an aggregate that changes its accumulators in place, and whose result shows the order of the records. */
    private static Aggregate<Event, List<Event>, List<Event>> events() {
        return Aggregate.toList();
    }

    private static Aggregate<Event, List<Event>, List<Event>> checkedEvents() {
        var events = events();
        return Aggregate.of(
                events::create, (list, event) -> events.add(list, check(event)), events::merge, events::result);
    }

    private static Event check(Event event) {
        if (event.number % 13 == 0) {
            throw new ArithmeticException("an unlucky number");
        }
        return event;
    }

    private static KeyedFunction<Object, Event, Event, Object> previousEvent() {
        return (key, event, state, out) -> {
            out.emit(state.get());
            state.set(event);
        };
    }

    /** Sets, postpones, brings forward and unsets timers, many of them for the same time. */
    private record Deadlines(boolean mayFail) implements TimedFunction<Object, Event, List<Event>, Object> {
        @Override
        public void apply(Object key, Event event, TimedState<List<Event>> state, Output<Object> out) {
            out.emit(state.get() + " until " + state.timer());
            var events = state.orElse(new ArrayList<>());
            events.add(event);
            state.set(events);
            switch ((mayFail ? check(event) : event).number % 8) {
                case 0 -> state.clear();
                case 1 -> state.noTimer();
                default -> state.timerAt((state.time() + event.number) / 10 * 10);
            }
        }

        @Override
        public void ring(Object key, TimedState<List<Event>> state, Output<Object> out) {
            var events = state.orElse(new ArrayList<>());
            out.emit(events.toString());
            if (events.size() > 1) {
                state.timerAt(state.time() + events.removeFirst().number % 3 * 10L - 10);
                state.set(events);
            } else {
                state.clear();
            }
        }
    }

    /** A record, or a watermark if it has no key. */
    private record Step(@Nullable Object key, boolean isRight, Event event, long time) {
        List<Emitted> applyTo(DrivenOperator target) {
            if (key == null) {
                target.operator.watermark(time);
            } else {
                target.record(isRight, key, event, time);
            }
            return target.take();
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        disks = new Disks(directory);
    }

    @AfterEach
    void close() {
        disks.close();
    }

    private StateBackend disk(long cacheBytes) {
        return disks.worker(cacheBytes, TYPES).backend();
    }

    /** Returns input that is partly late. With many keys and few watermarks, the queues have several pages. */
    private static List<Step> steps(Random random) {
        int keys = random.nextBoolean() ? 10 : 400;
        int recordsPerWatermark = random.nextBoolean() ? 5 : 60;
        var steps = new ArrayList<Step>();
        long watermark = 0;
        while (steps.size() < STEPS) {
            var event = new Event(random.nextInt(200));
            if (random.nextInt(recordsPerWatermark) == 0) {
                watermark += 1 + random.nextInt(20);
                steps.add(new Step(null, false, event, watermark));
            } else {
                steps.add(new Step(
                        key(random.nextInt(keys)), random.nextBoolean(), event, watermark - 30 + random.nextInt(130)));
            }
        }
        steps.add(new Step(null, false, new Event(0), Long.MAX_VALUE));
        return steps;
    }

    private static Object key(long number) {
        return number % 3 == 0 ? number : number % 3 == 1 ? new Name("key " + number) : List.of(number);
    }

    private static List<Emitted> byKey(List<Emitted> output) {
        return output.stream().sorted(Comparator.comparing(Emitted::key)).toList();
    }

    @ParameterizedTest
    @EnumSource
    @Sweep
    @EveryCommit
    void outputItsOrderAndTheNumberOfEntriesAreThoseOfTheHeap(Kind kind) {
        SEEDS.forEach(seed -> {
            var heap = new DrivenOperator(kind.factory, 2, new HeapBackend(TYPES), TYPES).open();
            var disk = new DrivenOperator(kind.factory, 2, disk(CACHE_BYTES[(int) (seed % CACHE_BYTES.length)]), TYPES)
                    .open();
            for (var step : steps(new Random(seed * 7919))) {
                var expected = step.applyTo(heap);
                var actual = step.applyTo(disk);
                assertThat(kind.ordersKeys() ? actual : byKey(actual))
                        .isEqualTo(kind.ordersKeys() ? expected : byKey(expected));
                assertThat(disk.operator.stateEntries()).isEqualTo(heap.operator.stateEntries());
            }
            disks.close();
        });
    }

    @ParameterizedTest
    @EnumSource
    @Sweep
    @Slow
    void outputIsExactThroughKillsMovesAndSwitchesOfStorage(Kind kind) {
        var openedFiles = new AtomicInteger();
        SEEDS.forEach(seed -> {
            var run = new DisturbedRun(kind, new Random(seed * 7919));
            run.finish();
            openedFiles.addAndGet(run.openedFiles);
            disks.close();
        });
        if (Seeds.checksCoverage()) {
            assertThat(openedFiles).as("restores that have opened files").hasPositiveValue();
        }
    }

    /** A run that checks each step against an undisturbed one. After a restore, only each key's order is defined. */
    private final class DisturbedRun {
        private final Kind kind;
        private final Random random;
        private final List<Step> steps;
        private DrivenOperator current;
        private Optional<DiskState.Lease> lease = Optional.empty();
        private int position;
        private Optional<Barrier> committed = Optional.empty();
        private Optional<Barrier> inProgress = Optional.empty();
        /** The snapshot that the next one may refer to. */
        private Optional<Snapshot> base = Optional.empty();

        int openedFiles;

        private record Barrier(Snapshot snapshot, int position, int groups) {}

        DisturbedRun(Kind kind, Random random) {
            this.kind = kind;
            this.random = random;
            this.steps = steps(random);
            this.current = create(2, Optional.empty()).open();
        }

        /** Creates the operator of a new process. On disk, that opens the files of a snapshot. */
        private DrivenOperator create(int groups, Optional<Checkpointed> files) {
            lease = random.nextInt(4) > 0
                    ? Optional.of(disks.worker(CACHE_BYTES[random.nextInt(CACHE_BYTES.length)], TYPES))
                    : Optional.empty();
            lease.ifPresent(own -> files.ifPresent(snapshot -> snapshot.restoreInto(own)));
            return new DrivenOperator(
                    kind.factory, groups, lease.map(DiskState.Lease::backend).orElse(new HeapBackend(TYPES)), TYPES);
        }

        void finish() {
            var heap = new DrivenOperator(kind.factory, 2, new HeapBackend(TYPES), TYPES).open();
            var expected = steps.stream().map(step -> byKey(step.applyTo(heap))).toList();
            while (position < steps.size()) {
                disturb();
                assertThat(byKey(steps.get(position).applyTo(current)))
                        .as("step %d", position)
                        .isEqualTo(expected.get(position));
                position++;
            }
            current.discard();
        }

        private void disturb() {
            if (inProgress.isPresent() && random.nextInt(4) == 0 && !current.operator.writeGroups(1)) {
                committed = inProgress;
                inProgress = Optional.empty();
                base = committed.map(Barrier::snapshot);
                base.flatMap(snapshot -> snapshot.files).ifPresent(Checkpointed::take);
            }
            int choice = random.nextInt(200);
            if (choice < 10 && inProgress.isEmpty()) {
                var snapshot = new Snapshot(
                        TYPES, base.filter(any -> lease.isEmpty()), lease.map(own -> new Checkpointed(own, TYPES)));
                inProgress = Optional.of(new Barrier(snapshot, position, current.groups()));
                current.operator.beginSnapshot(snapshot);
            } else if (choice == 10 && inProgress.isEmpty()) {
                var next = create(current.groups(), Optional.empty());
                next.takeOver(current);
                base = Optional.empty();
                replaceBy(next);
            } else if (choice == 11 || choice == 12) {
                committed.ifPresent(this::recoverFrom);
            }
        }

        private void recoverFrom(Barrier barrier) {
            boolean isRekeyed = random.nextInt(3) == 0;
            var next = create(isRekeyed ? 2 << random.nextInt(2) : barrier.groups, barrier.snapshot.files);
            boolean hasOpenedFiles = lease.isPresent() && barrier.snapshot.files.isPresent();
            openedFiles += hasOpenedFiles ? 1 : 0;
            if (isRekeyed) {
                next.rekey(barrier.snapshot);
            } else {
                next.restore(barrier.snapshot, hasOpenedFiles);
            }
            lease.ifPresent(Checkpointed::endRestore);
            base = isRekeyed ? Optional.empty() : Optional.of(barrier.snapshot);
            inProgress = Optional.empty();
            position = barrier.position;
            replaceBy(next);
        }

        /** A worker passes the stored watermark to its operators before any record. */
        private void replaceBy(DrivenOperator next) {
            current.discard();
            current = next;
            steps.subList(0, position).reversed().stream()
                    .filter(step -> step.key == null)
                    .findFirst()
                    .ifPresent(watermark -> assertThat(watermark.applyTo(next)).isEmpty());
        }
    }
}
