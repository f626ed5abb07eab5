package dev.gyre.flink;

import dev.gyre.stream.Job;
import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.ListState;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.api.Trigger;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.TextFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A job with a process function of two inputs, and with the operators that are built on process functions. */
record TableSample() implements Lines {
    record Click(String user, int page, long millis) {}

    /** Counts the views of each page, lists the orders, and reports both some time after each order and at the end. */
    private static final class Report implements CoProcessFunction<String, Click, Click, String> {
        private static final long DELAY_NANOS = 700_000_000;
        private static final StateSpec<MapState<Integer, Long>> VIEWS = StateSpec.map("views");
        private static final StateSpec<ListState<Long>> ORDERS =
                StateSpec.<Long>list("orders").withTimeToLive(Duration.ofSeconds(2));

        @Override
        public List<StateSpec<?>> states() {
            return List.of(VIEWS, ORDERS);
        }

        @Override
        public void onLeft(Click view, ProcessContext<String, String> context) {
            var views = context.state(VIEWS);
            views.put(view.page(), views.get(view.page()).orElse(0L) + 1);
        }

        @Override
        public void onRight(Click order, ProcessContext<String, String> context) {
            context.state(ORDERS).add(order.millis());
            context.setTimer(context.time() + DELAY_NANOS);
        }

        @Override
        public void onTimer(long time, ProcessContext<String, String> context) {
            context.emit(time + " " + context.state(VIEWS).first() + " "
                    + context.state(ORDERS).toList());
        }

        @Override
        public void onEnd(ProcessContext<String, String> context) {
            context.emit("end " + context.state(VIEWS).last());
        }
    }

    /** A sink before which the job puts the gate that keeps the order per key. */
    private record InKeyOrder(Sink<Object> sink) implements Sink<Object> {
        @Override
        public Writer<Object> open(Context context) {
            return open(context, SinkEnvironment.UNKNOWN);
        }

        @Override
        public Writer<Object> open(Context context, SinkEnvironment environment) {
            return sink.open(context, environment);
        }

        @Override
        public boolean needsOrderPerKey() {
            return true;
        }
    }

    @Override
    public String name() {
        return "TABLES";
    }

    @Override
    public int sources() {
        return 1;
    }

    @Override
    public Job job(String gate, String out) {
        return Job.named(name(), 16, flow -> {
            var source = new GatedSource<>(gate, "clicks", n -> new Click("u" + ((n * 7919L) >>> 3) % 20, n % 11, n));
            var clicks = flow.types(Click.class)
                    .queryable("last view")
                    .source("clicks", source)
                    .assignMillis(Click::millis)
                    .inOrder();
            var views = clicks.filter(click -> click.millis() % 7 == 0).keyBy("viewer", Click::user);
            var orders = clicks.filter(click -> click.millis() % 23 == 0).keyBy("buyer", Click::user);
            var lastViews = views.asTable("last view", view -> Optional.of(view).filter(it -> it.page() != 3));
            var viewers = lastViews.groupBy("page", Click::page).count("viewers");
            List.of(
                            lines("report", views.byTime().process("report", orders.byTime(), new Report())),
                            lines(
                                    "enriched",
                                    orders.leftJoin("enriched", lastViews, (order, view) -> order + " " + view)),
                            lines("viewers", viewers.changes()),
                            lines(
                                    "top",
                                    lastViews
                                            .groupBy("all", view -> 0)
                                            .top("top", 2, Click::millis)
                                            .changes()),
                            lines("first", orders.deduplicate("first", Duration.ofSeconds(1))),
                            lines("fives", views.countWindow("fives", 5, 5, Aggregate.toList())),
                            lines(
                                    "pairs",
                                    views.join(orders)
                                            .within(Duration.ofMillis(20), Duration.ofMillis(20))
                                            .fullOuter("pairs", (view, order) -> view + " " + order)),
                            lines(
                                    "early",
                                    views.window(Windows.tumbling(Duration.ofSeconds(2)))
                                            .aggregate("early", Aggregate.count(), Trigger.everyRecords(4))
                                            .changes()))
                    .stream()
                    .reduce(Stream::union)
                    .orElseThrow()
                    .keyBy("line", line -> line)
                    .sink("lines", new InKeyOrder(TextFiles.transactional(Path.of(out))));
        });
    }

    private static Stream<String> lines(String label, KeyedStream<?, ?> results) {
        return results.entries().map(entry -> label + " " + entry.key() + " " + entry.value());
    }
}
