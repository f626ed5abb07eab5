package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.Joined;
import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.Next;
import dev.gyre.stream.Table;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.BroadcastFunction;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.Retention;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.api.Trigger;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;

/**
 * One use of each operator in the manual's table of what operators support. The operator that a row is about has the name of
 * its constant. Its function passes each number through {@link #check}, which throws for a negative one.
 */
enum OperatorSample {
    FOLD("`fold`", (in, name) -> in.guarded().fold(name, 0L, (sum, number) -> sum + check(number))),
    STATEFUL("`stateful`, `statefulMap`", (in, name) -> in.guarded().statefulMap(name, OperatorSample::next)),
    TTL_MAP("`ttlMap`, timers", (in, name) -> in.guarded().ttlMap(name, Duration.ofDays(1), OperatorSample::next)),
    PROCESS("`process`", (in, name) -> in.guarded().process(name, new Sum())),
    ORDERED("`process` in time order", (in, name) -> in.guarded().byTime().process(name, new Sum())),
    TWO_INPUTS(
            "`process` with two inputs",
            (in, name) -> in.guarded().byTime().process(name, in.clean().byTime(), new SumOfBoth())),
    BROADCAST(
            "`process` with a broadcast",
            (in, name) -> in.guarded()
                    .process(name, in.clean().values().broadcast("map", number -> number), new SumWithBroadcast())),
    SORT("`inTimeOrder`", (in, name) -> in.clean().inTimeOrder(name, Comparator.naturalOrder())),
    LOOKUP(
            "`mapAsync`",
            (in, name) -> in.guarded()
                    .mapAsync(
                            name,
                            4,
                            Duration.ofMinutes(5),
                            number -> CompletableFuture.supplyAsync(() -> check(number)))),
    WINDOW("window", (in, name) -> in.guarded().window(windows()).aggregate(name, sum())),
    TRIGGER(
            "window with a trigger",
            (in, name) -> in.guarded()
                    .window(windows())
                    .aggregate(name, sum(), Trigger.everyRecords(2))
                    .changes()),
    COUNT_WINDOW("`countWindow`", (in, name) -> in.guarded().countWindow(name, 3, 2, sum())),
    DEDUPLICATE("`deduplicate`", (in, name) -> in.clean().deduplicate(name)),
    FINAL_AGGREGATE("`finalAggregate`", (in, name) -> in.guarded().finalAggregate(name, sum())),
    INNER_JOIN("inner join of streams", (in, name) -> in.pairs(true).with(name, (a, b) -> check(a) + b)),
    OUTER_JOIN("outer join of streams", (in, name) -> in.pairs(true).leftOuter(name, (a, b) -> check(a))),
    UNBOUNDED_JOIN(
            "join of streams without a bound", (in, name) -> in.pairs(false).with(name, (a, b) -> check(a) + b)),
    TABLE(
            "`asTable`",
            (in, name) -> in.guarded()
                    .asTable(name, number -> Optional.of(check(number)))
                    .changes()),
    AGGREGATE("`aggregate`", (in, name) -> in.guarded().aggregate(name, sum()).changes()),
    LOOK_UP_ROW(
            "join of a stream with a table",
            (in, name) -> in.guarded()
                    .leftJoin(
                            name,
                            in.clean().asTable("rows of " + name),
                            (number, row) -> check(number) + row.orElse(0L))),
    RETENTION(
            "`withRetention` of a table",
            (in, name) -> in.clean()
                    .asTable("rows of " + name)
                    .withRetention(name, Retention.of(Duration.ofSeconds(5)))
                    .changes()),
    TABLE_JOIN(
            "join of tables",
            (in, name) -> in.table(name)
                    .join(name, in.clean().asTable("other rows of " + name), (a, b) -> check(a) + b)
                    .changes()),
    FOREIGN_KEY(
            "join with a foreign key",
            (in, name) -> in.table(name)
                    .leftJoin(
                            name,
                            in.clean().asTable("other rows of " + name),
                            row -> row % 2 == 0 ? null : 1L,
                            (a, b) -> check(a) + b.orElse(0L))
                    .changes()),
    GROUP_FOLD(
            "`count` and `fold` of groups",
            (in, name) -> in.table(name)
                    .groupBy("group of " + name, row -> 0L)
                    .fold(name, 0L, (sum, row) -> sum + check(row), (sum, row) -> sum - row)
                    .changes()),
    RANKING(
            "`top`, `bottom`",
            (in, name) -> in.table(name)
                    .groupBy("group of " + name, row -> 0L)
                    .top(name, 2, OperatorSample::check)
                    .changes());

    static final int KEYS = 3;
    private static final int NUMBERS = 30;
    private static final long BAD = 13;
    private static final StateSpec<State<Long>> SUM = StateSpec.value("sum");

    /** By run and sample, the output. All workers and task managers of a test share its JVM. */
    private static final Map<String, Queue<String>> OUTPUT = new ConcurrentHashMap<>();

    /** The first cell of the row in the manual. */
    final String label;

    @SuppressWarnings("ImmutableEnumChecker") // the functions capture nothing
    private final BiFunction<Inputs, String, KeyedStream<?, ?>> definition;

    /** What happens to the one bad record of the input. */
    enum BadRecord {
        ABSENT,
        SKIPPED,
        UNGUARDED
    }

    /**
     * The streams that an operator can read.
     *
     * @param clean the numbers without the bad one
     * @param all the numbers with the bad one, unless that is absent
     */
    record Inputs(KeyedStream<Long, Long> clean, KeyedStream<Long, Long> all, boolean skips) {
        KeyedStream<Long, Long> guarded() {
            return skips ? all.onError() : all;
        }

        Table<Long, Long> table(String reader) {
            return all.asTable("rows of " + reader);
        }

        Joined.Pairs<Long, Long, Long> pairs(boolean isBounded) {
            var joined = all.join(clean);
            var pairs = isBounded ? joined.within(Duration.ofSeconds(-2), Duration.ofSeconds(4)) : joined.always();
            return skips ? pairs.onError() : pairs;
        }
    }

    OperatorSample(String label, BiFunction<Inputs, String, KeyedStream<?, ?>> definition) {
        this.label = label;
        this.definition = definition;
    }

    /** Returns a job with the given samples, whose results {@link #output} returns under the name of the run. */
    static Job job(String run, List<OperatorSample> samples, BadRecord bad) {
        return Job.named(run, 4, flow -> {
            var numbers = flow.source("numbers", Sources.range(0, NUMBERS))
                    .assignMillis(number -> 1_700_000_000_000L + 1000 * number)
                    .inOrder()
                    .keyBy("key", number -> number % KEYS);
            var clean = numbers.filter(number -> number != BAD);
            var all = numbers.filter(number -> number != BAD || bad != BadRecord.ABSENT)
                    .map(number -> number == BAD ? -number : number);
            clean.values().union(all.values()).discard(); // a sample may read only one of them
            var inputs = new Inputs(clean, all, bad == BadRecord.SKIPPED);
            for (var sample : samples) {
                var lines = OUTPUT.computeIfAbsent(run + sample, first -> new ConcurrentLinkedQueue<>());
                sample.definition
                        .apply(inputs, sample.name())
                        .entries()
                        .sink("output of " + sample, Sinks.forEach(entry -> lines.add(entry.toString())));
            }
        });
    }

    /** Returns the sorted output of this sample in a run. */
    List<String> output(String run) {
        return Objects.requireNonNull(OUTPUT.get(run + this)).stream().sorted().toList();
    }

    private static long check(long number) {
        if (number < 0) {
            throw new ArithmeticException("the number is negative");
        }
        return number;
    }

    private static Windows windows() {
        return Windows.tumbling(Duration.ofSeconds(10));
    }

    private static Aggregate<Long, Long, Long> sum() {
        return Aggregate.of(() -> 0L, (sum, number) -> sum + check(number), Long::sum, sum -> sum);
    }

    private static Next<Long, Long> next(Long key, Long number, Optional<Long> sum) {
        return Next.keep(sum.orElse(0L), sum.orElse(0L) + check(number));
    }

    private static void add(long number, ProcessContext<Long, Long> context) {
        context.state(SUM).set(context.state(SUM).orElse(0L) + number);
        context.emit(context.state(SUM).orElse(0L));
        check(number);
    }

    private record Sum() implements ProcessFunction<Long, Long, Long> {
        @Override
        public List<StateSpec<?>> states() {
            return List.of(SUM);
        }

        @Override
        public void onRecord(Long number, ProcessContext<Long, Long> context) {
            add(number, context);
        }
    }

    private record SumOfBoth() implements CoProcessFunction<Long, Long, Long, Long> {
        @Override
        public List<StateSpec<?>> states() {
            return List.of(SUM);
        }

        @Override
        public void onLeft(Long number, ProcessContext<Long, Long> context) {
            add(number, context);
        }

        @Override
        public void onRight(Long number, ProcessContext<Long, Long> context) {
            add(2 * number, context);
        }
    }

    private record SumWithBroadcast() implements BroadcastFunction<Long, Long, Long, Long, Long> {
        @Override
        public List<StateSpec<?>> states() {
            return List.of(SUM);
        }

        @Override
        public void onRecord(Long number, Map<Long, Long> map, ProcessContext<Long, Long> context) {
            add(number * map.size(), context);
        }
    }
}
