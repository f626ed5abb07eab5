package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.ListState;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/reference/process.md} and of the Javadoc of process functions. */
class ProcessExamplesTest {
    record Order(long id, String customer, long cents, Instant at) {}

    record Payment(long order, String customer, Instant at) {}

    private static final List<Order> ORDERS = List.of(
            new Order(3, "ann", 30, minute(20)),
            new Order(1, "ann", 10, minute(0)),
            new Order(2, "ann", 20, minute(0)),
            new Order(4, "ann", 40, minute(70)));

    private static final List<Payment> PAYMENTS =
            List.of(new Payment(1, "ann", minute(5)), new Payment(3, "ann", minute(51)));

    private static Instant minute(int minute) {
        return Instant.parse("2030-01-01T00:00:00Z").plusSeconds(60L * minute);
    }

    static final class SpentLastHour implements ProcessFunction<String, Order, Long> {
        private static final StateSpec<ListState<Long>> AMOUNTS =
                StateSpec.<Long>list("amounts").withTimeToLive(Duration.ofHours(1));

        @Override
        public List<StateSpec<?>> states() {
            return List.of(AMOUNTS);
        }

        @Override
        public void onRecord(Order order, ProcessContext<String, Long> context) {
            ListState<Long> amounts = context.state(AMOUNTS);
            amounts.add(order.cents());
            context.emit(amounts.toList().stream().mapToLong(Long::longValue).sum());
        }
    }

    static final class Unpaid implements CoProcessFunction<String, Order, Payment, Order> {
        private static final long PATIENCE_NANOS = Duration.ofMinutes(30).toNanos();
        private static final StateSpec<MapState<Long, Order>> OPEN = StateSpec.map("open");

        @Override
        public List<StateSpec<?>> states() {
            return List.of(OPEN);
        }

        @Override
        public void onLeft(Order order, ProcessContext<String, Order> context) {
            context.state(OPEN).put(order.id(), order);
            context.setTimer(context.time() + PATIENCE_NANOS);
        }

        @Override
        public void onRight(Payment payment, ProcessContext<String, Order> context) {
            context.state(OPEN).remove(payment.order());
        }

        @Override
        public void onTimer(long time, ProcessContext<String, Order> context) {
            for (var entry : context.state(OPEN)) {
                if (EventTime.of(entry.getValue().at()) + PATIENCE_NANOS <= time) {
                    context.emit(entry.getValue());
                    context.state(OPEN).remove(entry.getKey());
                }
            }
        }
    }

    static final class Inactive implements ProcessFunction<String, Order, Instant> {
        private static final long TIMEOUT_NANOS = Duration.ofMinutes(30).toNanos();
        private static final StateSpec<State<Long>> DEADLINE = StateSpec.value("deadline");

        @Override
        public List<StateSpec<?>> states() {
            return List.of(DEADLINE);
        }

        @Override
        public void onRecord(Order order, ProcessContext<String, Instant> context) {
            State<Long> deadline = context.state(DEADLINE);
            if (deadline.get().isEmpty()) {
                context.setTimer(context.time() + TIMEOUT_NANOS);
            }
            deadline.set(context.time() + TIMEOUT_NANOS);
        }

        @Override
        public void onTimer(long time, ProcessContext<String, Instant> context) {
            long deadline = context.state(DEADLINE).orElse(time);
            if (deadline > time) {
                context.setTimer(deadline);
            } else {
                context.emit(EventTime.instant(time));
                context.state(DEADLINE).clear();
            }
        }
    }

    static final class Total implements ProcessFunction<String, Order, Long> {
        private static final StateSpec<State<Long>> TOTAL = StateSpec.value("total");

        @Override
        public List<StateSpec<?>> states() {
            return List.of(TOTAL);
        }

        @Override
        public void onRecord(Order order, ProcessContext<String, Long> context) {
            State<Long> total = context.state(TOTAL);
            total.set(total.orElse(0L) + order.cents());
        }

        @Override
        public void onEnd(ProcessContext<String, Long> context) {
            context.emit(context.state(TOTAL).orElse(0L));
        }
    }

    private static <O> Queue<O> run(BiFunction<KeyedStream<String, Order>, Job.Flow, KeyedStream<String, O>> example)
            throws InterruptedException {
        var results = new ConcurrentLinkedQueue<O>();
        var job = Job.named("example", 8, flow -> {
            var orders = flow.types(Order.class, Payment.class)
                    .source("orders", Sources.of(ORDERS))
                    .assignTimestamps(order -> EventTime.of(order.at()))
                    .maxOutOfOrderness(Duration.ofHours(1))
                    .keyBy("customer", Order::customer);
            example.apply(orders, flow).sink("results", Sinks.collecting(results));
        });
        try (var running = LocalJob.start(job, JobSettings.workers(2))) {
            running.await();
        }
        return results;
    }

    @Test
    void totalIsEmittedAtTheEnd() throws InterruptedException {
        assertThat(run((orders, flow) -> {
                    KeyedStream<String, Long> totals = orders.process("total", new Total());
                    return totals;
                }))
                .containsExactly(100L);
    }

    @Test
    void amountsExpireAfterAnHour() throws InterruptedException {
        assertThat(run((orders, flow) -> {
                    Comparator<Order> byId = Comparator.comparingLong(Order::id);
                    KeyedStream<String, Long> spent = orders.byTime(byId).process("spent", new SpentLastHour());
                    return spent;
                }))
                .containsExactly(10L, 30L, 60L, 70L);
    }

    @Test
    void foldSeesSortedRecords() throws InterruptedException {
        assertThat(run((orders, flow) -> {
                    var sorted = orders.inTimeOrder("sort", Comparator.comparingLong(Order::id));
                    KeyedStream<String, Long> balances = sorted.fold("balance", 0L, (sum, one) -> sum + one.cents());
                    return balances;
                }))
                .containsExactly(10L, 30L, 60L, 100L);
    }

    @Test
    void ordersThatAreNotPaidInTimeAreReported() throws InterruptedException {
        assertThat(run((orders, flow) -> {
                    var payments = flow.source("payments", Sources.of(PAYMENTS))
                            .assignTimestamps(payment -> EventTime.of(payment.at()))
                            .inOrder()
                            .keyBy("customer", Payment::customer);
                    KeyedStream<String, Order> unpaid =
                            orders.byTime().process("unpaid", payments.byTime(), new Unpaid());
                    return unpaid;
                }))
                .map(Order::id)
                .containsExactly(2L, 3L, 4L);
    }

    @Test
    void timeoutFollowsTheLastOrderOfEachSeries() throws InterruptedException {
        assertThat(run((orders, flow) -> orders.byTime().process("inactive", new Inactive())))
                .containsExactly(minute(50), minute(100));
    }
}
