package dev.gyre.stream.window;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.Instances;
import dev.gyre.stream.operator.LateRecord;
import dev.gyre.stream.operator.Recorder;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Joins match a naive reference step by step, for random input and through state migrations and restores. */
class JoinsTest {
    /** The highest timestamp; the next value is the final watermark. */
    private static final long LAST = Long.MAX_VALUE - 1;

    /** A record that was not late. */
    private record Came(int side, long key, long value, long time) {}

    /** A naive reference join. */
    private interface Reference {
        /** Returns the output for a record. */
        List<Recorder.Out> record(Came came);

        /** Returns the output for a watermark. */
        List<Recorder.Out> epoch(long time);
    }

    @Test
    @Sweep
    void pairsMatchTheReference() {
        Seeds.of(300, 3_000).forEachRandom(JoinsTest::run);
    }

    private static void run(Random random) {
        boolean isInterval = random.nextBoolean();
        long size = 1L + random.nextInt(20);
        var windows = new Windows.Aligned(size, 1 + random.nextLong(size));
        var reach = new IntervalBounds(random.nextInt(10), random.nextInt(10));
        var frame = WindowSettings.of("join", 0, true);
        var joins = isInterval
                ? TimeOperators.join(frame, reach, JoinsTest::pair)
                : TimeOperators.join(frame, windows, JoinsTest::pair);
        var instances = new Instances<>(
                1 + random.nextInt(2), next -> joins.create(new Vertex.Site(0, Instances.GROUPS), next));
        var reference = isInterval ? new NearBy(reach) : new InWindows(windows);
        long[] origins = {0, -40, Long.MAX_VALUE - 60, Long.MIN_VALUE + 100};
        long epoch = origins[random.nextInt(origins.length)];
        int keys = 1 + random.nextInt(4);
        int upheaval = random.nextInt(3) == 0 ? 1 : 2 + random.nextInt(30);
        boolean isRestored = random.nextBoolean();
        for (long number = 0; number < 150; number++) {
            if (random.nextInt(6) == 0 && epoch < LAST) {
                epoch = Math.min(LAST, EventTime.plus(epoch, 1 + random.nextInt(12)));
                instances.epoch(epoch);
                same(instances.take(), reference.epoch(epoch));
            } else {
                long time = EventTime.minus(EventTime.plus(epoch, random.nextInt(25)), random.nextInt(20));
                var came = new Came(random.nextInt(2), random.nextInt(keys), number, time);
                instances.record(came.side, came.key, KeyHash.of(came.key), number, time);
                assertThat(instances.take()).isEqualTo(reference.record(came));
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

    private static Object pair(Object left, Object right) {
        return left + " and " + right;
    }

    private static void same(List<Recorder.Out> actual, List<Recorder.Out> expected) {
        assertThat(actual).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static Recorder.Out out(Came one, Came other, long time) {
        var left = one.side == 0 ? one : other;
        var right = one.side == 0 ? other : one;
        return new Recorder.Out(one.key, pair(left.value, right.value), time);
    }

    private static List<Recorder.Out> late(Came came) {
        return List.of(new Recorder.Out(came.key, new LateRecord(came.value, came.side), came.time));
    }

    /** The reference interval join, which keeps all records forever. */
    private static final class NearBy implements Reference {
        private final IntervalBounds reach;
        private final List<Came> all = new ArrayList<>();
        private long frontier = Long.MIN_VALUE;

        NearBy(IntervalBounds reach) {
            this.reach = reach;
        }

        @Override
        public List<Recorder.Out> record(Came came) {
            if (frontier != Long.MIN_VALUE && came.time <= frontier) {
                return late(came);
            }
            var out = all.stream()
                    .filter(other -> other.key == came.key && other.side != came.side && isNear(came, other))
                    .sorted(Comparator.comparingLong(other -> other.time))
                    .map(other -> out(came, other, Math.max(came.time, other.time)))
                    .toList();
            all.add(came);
            return out;
        }

        private boolean isNear(Came one, Came other) {
            long left = one.side == 0 ? one.time : other.time;
            long right = one.side == 0 ? other.time : one.time;
            return right >= left ? right - left <= reach.after() : left - right <= reach.before();
        }

        @Override
        public List<Recorder.Out> epoch(long time) {
            frontier = time;
            return List.of();
        }
    }

    /** The reference window join, which keeps all records forever and tries every possible window. */
    private static final class InWindows implements Reference {
        private final WindowReference windows;

        InWindows(Windows.Aligned windows) {
            this.windows = new WindowReference(windows, 0);
        }

        private final List<Came> all = new ArrayList<>();

        @Override
        public List<Recorder.Out> record(Came came) {
            if (windows.record(came.key, came.value, came.time).isEmpty()) {
                all.add(came);
                return List.of();
            }
            return late(came);
        }

        @Override
        public List<Recorder.Out> epoch(long time) {
            var out = new ArrayList<Recorder.Out>();
            for (var window : windows.epoch(time)) {
                var values = (List<?>) ((WindowResult<?>) window.value()).value();
                var members =
                        all.stream().filter(came -> values.contains(came.value)).toList();
                for (var one : members) {
                    for (var other : members) {
                        if (one.side == 0 && other.side == 1) {
                            out.add(out(one, other, window.time()));
                        }
                    }
                }
            }
            return out;
        }
    }

    @Test
    void recordsWithoutPartnersToComeAreForgotten() {
        var settings = WindowSettings.of("join", 0, false);
        var run = new WindowRun(TimeOperators.join(settings, new IntervalBounds(10, 5), JoinsTest::pair));
        run.record(0, "left", 10).record(1, "right", 20).record(0, "later", 95);
        assertThat(run.watermark(14).operator.stateEntries()).isEqualTo(3);
        assertThat(run.watermark(15).operator.stateEntries()).isEqualTo(2);
        assertThat(run.watermark(30).operator.stateEntries()).isOne();
        assertThat(run.watermark(Long.MAX_VALUE).operator.stateEntries()).isOne();
        assertThat(run.watermark(100).operator.stateEntries()).isZero();
    }
}
