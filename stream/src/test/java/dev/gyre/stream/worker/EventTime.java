package dev.gyre.stream.worker;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.ObservedTypes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/**
 * The invariants of event time, checked at each stage: watermarks rise, no record is behind the watermark, and a timer
 * fires before a watermark for its time is forwarded.
 */
final class EventTime {
    private final Random random;
    /** A global clock, so that a worker which takes over a partition assigns later timestamps than all earlier ones. */
    private long clock;

    private final TreeMap<String, Long> fired = new TreeMap<>();
    /** Whether senders may be idle. An idle sender's records may be late, so fewer checks apply to records then. */
    private final boolean hasIdle;

    EventTime(Random random) {
        this.random = random;
        this.hasIdle = random.nextInt(4) == 0;
    }

    /** Returns the number of fired timers, by the name of the operator that set them. */
    Map<String, Long> fired() {
        return fired;
    }

    /** An operator that assigns timestamps, and emits a watermark at the end of some batches. */
    static final class Ticks extends Operator {
        private final EventTime world;
        private long last = NO_TIME;

        Ticks(EventTime world, Operator next) {
            super(next);
            this.world = world;
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            next.record(key, hash, value, ++world.clock);
        }

        @Override
        public void endBatch() {
            if (world.clock > last && world.random.nextInt(3) == 0) {
                last = world.clock;
                next.watermark(last);
            }
            next.endBatch();
        }

        @Override
        public void idle() {
            if (world.hasIdle) {
                next.idle();
            } else if (world.clock > last) {
                last = world.clock;
                next.watermark(last);
            }
        }
    }

    /** How many timers of a group are set to each time. */
    record Pending(NavigableMap<Long, Long> timers) implements GroupState {
        @Override
        public boolean isEmpty() {
            return timers.isEmpty();
        }

        @Override
        public long entryCount() {
            return timers.size();
        }

        @Override
        public void observeTypes(ObservedTypes keys, ObservedTypes states) {}

        @Override
        public void write(ValueWriter out) {
            out.write(timers);
        }
    }

    /** Sets a timer for each record at its own time. */
    static final class Timers extends KeyedStateOperator<Pending> {
        private final EventTime world;
        private long last = NO_TIME;

        Timers(EventTime world, String name, int groups, Operator next) {
            super(name, groups, next);
            this.world = world;
        }

        private void late(String what, long time) {
            if (time <= last) {
                throw new AssertionError(name() + ": " + what + " at " + time + ", behind epoch " + last);
            }
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (!world.hasIdle) {
                late("a record", time);
            }
            writableState(key, hash).timers().merge(time, 1L, Long::sum);
            next.record(key, hash, value, time);
        }

        @Override
        public void watermark(long time) {
            late("an epoch", time);
            forEachOwned(0, groupCount(), group -> {
                var timers = group.timers();
                while (!timers.isEmpty() && timers.firstKey() <= time) {
                    if (!world.hasIdle) {
                        late("a timer", timers.firstKey());
                    }
                    world.fired.merge(name(), timers.pollFirstEntry().getValue(), Long::sum);
                }
            });
            last = time;
            next.watermark(time);
        }

        @Override
        protected Pending create() {
            return new Pending(new TreeMap<>());
        }

        @Override
        @SuppressWarnings("unchecked") // as it was written
        public Pending read(ValueReader in) {
            return new Pending(new TreeMap<>((TreeMap<Long, Long>) in.read()));
        }
    }
}
