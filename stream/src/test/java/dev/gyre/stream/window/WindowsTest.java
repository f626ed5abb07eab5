package dev.gyre.stream.window;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.Instances;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.LatePolicy;
import dev.gyre.stream.operator.LateRecord;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.Recorder;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** All kinds of windows match a naive reference, for random input and through state migrations and restores. */
class WindowsTest {
    /** The highest timestamp; the next value is the final watermark. */
    private static final long LAST = Long.MAX_VALUE - 1;

    @Test
    @Sweep
    @EveryCommit
    void resultsMatchTheReference() {
        Seeds.of(400, 4_000).forEachRandom(WindowsTest::run);
    }

    /** The ways in which an aggregate can collect the values of a window, which arrive in ascending order. */
    private enum Collecting {
        IN_ORDER_OF_ARRIVAL,
        IN_ANY_ORDER,
        WITHOUT_MERGING,
        WITH_A_PLACEHOLDER_FOR_MERGE;

        Aggregate<Long, List<Long>, List<Long>> aggregate() {
            return Aggregate.of(
                    ArrayList::new,
                    (list, value) -> {
                        list.add(value);
                        return list;
                    },
                    this::merge,
                    list -> this == IN_ANY_ORDER ? list.stream().sorted().toList() : List.copyOf(list));
        }

        /** Spoils its second argument, as an aggregate may. */
        private List<Long> merge(List<Long> earlier, List<Long> later) {
            if (this == WITHOUT_MERGING) {
                throw new UnsupportedOperationException();
            }
            if (this != WITH_A_PLACEHOLDER_FOR_MERGE) {
                earlier.addAll(later);
            }
            later.clear();
            return earlier;
        }
    }

    private static Windows windows(Random random) {
        return switch (random.nextInt(5)) {
            case 0 -> new Windows.Session(1 + random.nextInt(12));
            case 1 -> {
                long size = 1L + random.nextInt(20);
                yield new Windows.Aligned(size, size);
            }
            default -> {
                long size = 1L + random.nextInt(20);
                yield new Windows.Aligned(size, 1 + random.nextLong(size));
            }
        };
    }

    private static void run(Random random) {
        var windows = windows(random);
        long lateness = random.nextBoolean() ? 0 : random.nextInt(30);
        var collecting = windows instanceof Windows.Session
                ? Collecting.IN_ANY_ORDER
                : Collecting.values()[random.nextInt(4) == 0 ? 2 + random.nextInt(2) : random.nextInt(2)];
        var settings = new EventTimeOperator.Settings(
                "windows",
                lateness,
                Set.of(0),
                List.of(LatePolicy.ACCEPT),
                collecting == Collecting.IN_ANY_ORDER,
                () -> EventTimeOperator.Readers.NO_WINDOWS);
        var instances =
                new Instances<>(1 + random.nextInt(2), next -> List.of(operator(windows, settings, collecting, next)));
        int disorder = random.nextBoolean() ? 20 : 1 + random.nextInt(40);
        var reference = new WindowReference(windows, lateness);
        long[] origins = {0, -40, 1_000_000_007, Long.MAX_VALUE - 60, Long.MIN_VALUE + 1};
        long origin = origins[random.nextInt(origins.length)];
        long epoch = origin;
        int keys = 1 + random.nextInt(6);
        int upheaval = random.nextInt(3) == 0 ? 1 : 2 + random.nextInt(100);
        boolean isRestored = random.nextBoolean();
        for (long number = 0; number < 200; number++) {
            if (random.nextInt(6) == 0 && epoch < LAST) {
                epoch = Math.min(LAST, EventTime.plus(epoch, 1 + random.nextInt(12)));
                instances.epoch(epoch);
                same(instances.take(), reference.epoch(epoch));
            } else {
                long time = EventTime.plus(epoch, random.nextInt(25));
                time = EventTime.minus(time, random.nextInt(disorder));
                long key = random.nextInt(keys);
                instances.record(0, key, KeyHash.of(key), number, time);
                same(instances.take(), reference.record(key, number, time));
            }
            if (random.nextInt(upheaval) == 0) {
                if (isRestored) {
                    instances.restore();
                } else {
                    instances.move(random);
                }
            }
        }
        instances.epoch(Long.MAX_VALUE);
        same(instances.take(), reference.epoch(Long.MAX_VALUE));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // an operator takes objects
    private static Operator operator(
            Windows windows, EventTimeOperator.Settings frame, Collecting collecting, Operator next) {
        var aggregate = (Aggregate<Object, Object, Object>) (Aggregate) collecting.aggregate();
        return switch (windows) {
            case Windows.Aligned sliding
            when sliding.slide() < sliding.size() ->
                new SlidingWindows(
                        frame,
                        sliding,
                        aggregate,
                        Instances.GROUPS,
                        new HeapBackend(Types.builtIn()),
                        Types.builtIn(),
                        next);
            case Windows.Aligned aligned ->
                new AlignedWindows(
                        frame,
                        new WindowAssigner.Fixed(aligned),
                        aggregate,
                        Instances.GROUPS,
                        new HeapBackend(Types.builtIn()),
                        Types.builtIn(),
                        next);
            case Windows.Session session ->
                new SessionWindows(
                        frame,
                        session,
                        aggregate,
                        Instances.GROUPS,
                        new HeapBackend(Types.builtIn()),
                        Types.builtIn(),
                        next);
        };
    }

    private static void same(List<Recorder.Out> actual, List<Recorder.Out> expected) {
        assertThat(actual).containsExactlyInAnyOrderElementsOf(expected);
    }

    private final Recorder recorder = new Recorder();

    @SuppressWarnings({"unchecked", "rawtypes"}) // an operator takes objects
    private Operator counts(Windows windows, long lateness) {
        var factory =
                TimeOperators.windows(WindowSettings.of("counts", lateness, true), windows, new Aggregates.Count<>());
        var operator = (KeyedStateOperator<?>) factory.create(new Vertex.Site(0, Instances.GROUPS), recorder);
        for (int group = 0; group < Instances.GROUPS; group++) {
            operator.open(group);
        }
        return operator;
    }

    private static void give(Operator operator, long key, long... times) {
        for (long time : times) {
            operator.record(key, KeyHash.of(key), "value", time);
        }
    }

    @Test
    void tumblingWindowFiresOnceWhenItIsOver() {
        var counts = counts(new Windows.Aligned(10, 10), 0);
        give(counts, 1, 0, 9, 10);
        counts.watermark(8);
        assertThat(recorder.take()).isEmpty();
        counts.watermark(9);
        assertThat(recorder.take()).containsExactly(new Recorder.Out(1L, new WindowResult<>(0, 10, 2L), 9));
        counts.watermark(18);
        assertThat(recorder.take()).isEmpty();
        counts.watermark(Long.MAX_VALUE);
        assertThat(recorder.take()).containsExactly(new Recorder.Out(1L, new WindowResult<>(10, 20, 1L), 19));
        assertThat(recorder.epochs).containsExactly(8L, 9L, 18L, Long.MAX_VALUE);
    }

    @Test
    void windowsFireInOrderBeforeTheirWatermark() {
        var counts = counts(new Windows.Aligned(10, 10), 0);
        give(counts, 1, 25, 5, 15);
        counts.watermark(100);
        assertThat(recorder.order)
                .containsExactly(
                        new WindowResult<>(0, 10, 1L) + "@9",
                        new WindowResult<>(10, 20, 1L) + "@19",
                        new WindowResult<>(20, 30, 1L) + "@29",
                        "epoch 100");
    }

    @Test
    void lateRecordCorrectsWithinLatenessAndGoesAsideAfterIt() {
        var counts = counts(new Windows.Aligned(10, 10), 5);
        give(counts, 1, 3);
        counts.watermark(9);
        assertThat(recorder.take()).containsExactly(new Recorder.Out(1L, new WindowResult<>(0, 10, 1L), 9));
        give(counts, 1, 4);
        assertThat(recorder.take()).containsExactly(new Recorder.Out(1L, new WindowResult<>(0, 10, 2L), 9));
        counts.watermark(14);
        give(counts, 1, 5);
        assertThat(recorder.take()).containsExactly(new Recorder.Out(1L, new LateRecord("value"), 5));
        assertThat(recorder.epochs).containsExactly(4L, 9L);
    }

    @Test
    void recordBetweenTwoSessionsMakesThemOne() {
        var counts = counts(new Windows.Session(10), 0);
        give(counts, 1, 0, 18, 9);
        counts.watermark(27);
        assertThat(recorder.take()).containsExactly(new Recorder.Out(1L, new WindowResult<>(0, 28, 3L), 27));
    }

    @Test
    void recordsAGapApartAreInTwoSessions() {
        var counts = counts(new Windows.Session(10), 0);
        give(counts, 1, 0, 10);
        counts.watermark(100);
        assertThat(recorder.take())
                .containsExactly(
                        new Recorder.Out(1L, new WindowResult<>(0, 10, 1L), 9),
                        new Recorder.Out(1L, new WindowResult<>(10, 20, 1L), 19));
    }

    @Test
    void endOfInputIsNotTheEndOfTime() {
        var counts = (KeyedStateOperator<?>) counts(new Windows.Aligned(10, 10), 0);
        give(counts, 1, 3, 12);
        counts.watermark(11);
        counts.watermark(Long.MAX_VALUE);
        assertThat(recorder.take())
                .containsExactly(
                        new Recorder.Out(1L, new WindowResult<>(0, 10, 1L), 9),
                        new Recorder.Out(1L, new WindowResult<>(10, 20, 1L), 19));
        recorder.epochs.clear(); // another run
        int group = KeyHash.of(1L) >>> Assignment.shiftOf(Instances.GROUPS);
        var state = counts.release(group).orElseThrow();
        var next = (KeyedStateOperator<?>) counts(new Windows.Aligned(10, 10), 0);
        next.release(group);
        next.adopt(group, state);
        give(next, 1, 5, 15, 25);
        next.watermark(19);
        assertThat(recorder.take())
                .as("what was over is over, and what was open goes on")
                .containsExactly(
                        new Recorder.Out(1L, new LateRecord("value"), 5),
                        new Recorder.Out(1L, new WindowResult<>(10, 20, 1L), 19));
    }
}
