package dev.gyre.stream.life;

import dev.gyre.stream.Job;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.api.Windows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The job of a life without changes: two sources, totals by key, and counts by window. {@link Account} has its expected
 * output.
 */
final class LifeJob {
    static final String ORDERS = "orders";
    static final String CLICKS = "clicks";
    static final String READER = "reader";
    static final String TOTALS = "totals";
    static final String WINDOWS = "windows";

    private static final int WINDOW_KEYS = 3;
    private static final int KEYS = 5;
    /** The key whose state is large. */
    private static final int LARGE_KEY = 2;

    /** One in this many records is large. */
    private static final int LARGE_RECORD = 25;

    private static final int KEY_GROUPS = 16;
    /** The number of records emitted at a time. */
    private static final int A_TIME = 4;

    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final String WEIGHT = "w".repeat(10_000);

    /** The world and options of the current thread's run. */
    private static final ThreadLocal<Place> PLACE =
            ThreadLocal.withInitial(() -> new Place(new World(0), false, false));

    private record Place(World world, boolean hasLargeStates, boolean hasLargeRecords) {}

    private LifeJob() {}

    /** A record, and where it is from. */
    record Entry(String partition, long number, long time, String weight) {}

    /** A count of the records of a key. */
    record Counted(long key, long records) {}

    /** The state of a key: its number of records, and the last one. */
    record Total(long count, Entry last, String weight) {
        private Total next(Entry entry) {
            world().pass(TOTALS);
            boolean isLarge = PLACE.get().hasLargeStates && key(entry.number) == LARGE_KEY;
            return new Total(
                    count + 1, new Entry(entry.partition, entry.number, entry.time, ""), isLarge ? WEIGHT : "");
        }

        private void tell(Output<String> out) {
            out.emit(Account.total(key(last.number), count));
            out.emit(Account.record(last.partition, last.number));
        }
    }

    static long key(long number) {
        return number % KEYS;
    }

    static long windowKey(long number) {
        return number % WINDOW_KEYS;
    }

    /** Sets the world and the features for the current thread's run. */
    static void runIn(World next, Set<Ability> abilities) {
        PLACE.set(new Place(next, abilities.contains(Ability.LARGE_STATES), abilities.contains(Ability.LARGE_RECORDS)));
    }

    private static World world() {
        return PLACE.get().world;
    }

    /** The versions of the job, which have the same state. They are built once, because each job generates classes. */
    static final List<Job> VERSIONS = List.of(
            Job.named("life", KEY_GROUPS, flow -> {
                var orders = read(flow, ORDERS);
                var clicks = read(flow, CLICKS);
                totals(orders.union(clicks));
                windows(orders, clicks);
            }),
            Job.named("life", KEY_GROUPS, flow -> {
                var clicks = read(flow, CLICKS).filter(entry -> entry.number >= 0);
                var orders = read(flow, ORDERS);
                windows(orders, clicks);
                totals(clicks.map(entry -> entry).union(orders));
            }));

    /** Returns a sink whose committed lines go to the {@link Account} of the current thread's run. */
    static Sink<String> sink(String name) {
        return context -> new Shown(name, context);
    }

    private static Stream<Entry> read(Job.Flow flow, String source) {
        return flow.types(Entry.class, Total.class, Counted.class)
                .source(source, new Entries(source))
                .assignTimestamps(Entry::time)
                .inOrder()
                .inspect(entry -> world().pass(READER));
    }

    private static void totals(Stream<Entry> all) {
        all.keyBy("key", entry -> key(entry.number))
                .fold("total", new Total(0, new Entry("", 0, 0, ""), ""), Total::next)
                .values()
                .flatMap(Total::tell)
                .sink(TOTALS, sink(TOTALS));
    }

    /**
     * Counts orders in short windows, and combines those counts with clicks in long windows. Records would be late if
     * event time were handled wrongly when one source ends before the other.
     */
    private static void windows(Stream<Entry> orders, Stream<Entry> clicks) {
        var counts = orders.keyBy("key of orders", entry -> windowKey(entry.number))
                .window(Windows.tumbling(Duration.ofNanos(Input.WINDOW_NANOS)))
                .count("short windows")
                .entries()
                .map(entry -> new Counted(entry.key(), entry.value().value()));
        counts.union(clicks.map(entry -> new Counted(windowKey(entry.number), 1)))
                .keyBy("key of all", Counted::key)
                .map(Counted::records)
                .window(Windows.tumbling(Duration.ofNanos(Input.LONG_WINDOW_NANOS)))
                .reduce("long windows", Long::sum)
                .entries()
                .map(entry -> Account.window(entry.key(), entry.value().start())
                        + entry.value().value())
                .sink(WINDOWS, sink(WINDOWS));
    }

    /** A source whose partitions emit a few records at a time, and may grow while they are read. */
    private record Entries(String source) implements Source<Entry> {
        @Override
        public List<String> partitions() {
            return world().input.of(source);
        }

        @Override
        public Partition<Entry> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(0L);

                @Override
                public Polled poll(Output<Entry> out, int max) {
                    for (int i = 0; i < A_TIME && next < world().input.size(name); i++) {
                        var weight = PLACE.get().hasLargeRecords && next % LARGE_RECORD == 0 ? WEIGHT : "";
                        out.emit(new Entry(name, next, world().input.time(name, next), weight));
                        next++;
                    }
                    return world().input.isAtEnd(name, next) ? Polled.FINISHED : Polled.later(PAUSE);
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    /** A writer that publishes its records only when their snapshot is committed. */
    private static final class Shown implements Sink.Writer<String> {
        private final String name;
        private final Sink.Context context;
        private final TreeMap<Long, Map<String, Object>> prepared = new TreeMap<>();
        private List<String> lines = new ArrayList<>();

        Shown(String name, Sink.Context context) {
            this.name = name;
            this.context = context;
            context.prepared().forEach(this::commit);
        }

        @Override
        public void write(String line, long time) {
            lines.add(line);
        }

        @Override
        public Optional<Object> prepare(long snapshot) {
            var id = name + "-" + context.generation() + "-" + context.worker() + "-" + snapshot;
            prepared.put(
                    snapshot,
                    new TreeMap<>(Map.<String, Object>of("id", id, "sink", name, "lines", List.copyOf(lines))));
            lines = new ArrayList<>();
            return Optional.of(List.copyOf(prepared.values())); // with those for snapshots that came to nothing
        }

        @Override
        public void commit(Object others) {
            ((List<?>) others).forEach(one -> world().account.show((Map<?, ?>) one));
        }

        @Override
        public void committed(long snapshot) {
            prepared.headMap(snapshot, true).values().forEach(world().account::show);
            prepared.headMap(snapshot, true).clear();
        }
    }
}
