package dev.gyre.bench.stateful.flink;

import static dev.gyre.bench.stateful.flink.Codecs.readText;
import static dev.gyre.bench.stateful.flink.Codecs.writeLongs;
import static dev.gyre.bench.stateful.flink.Codecs.writeTexts;

import dev.gyre.bench.Input;
import dev.gyre.bench.stateful.flink.FlinkInput.Time;
import dev.gyre.bench.stateful.tables.SalesJob;
import dev.gyre.bench.stateful.tables.Shop;
import dev.gyre.bench.stateful.tables.ShopEvent;
import dev.gyre.bench.stateful.tables.ShopEvent.Market;
import dev.gyre.bench.stateful.tables.ShopEvent.MarketTotals;
import dev.gyre.bench.stateful.tables.ShopEvent.Move;
import dev.gyre.bench.stateful.tables.ShopEvent.Order;
import dev.gyre.bench.stateful.tables.ShopEvent.Sale;
import dev.gyre.bench.stateful.tables.ShopEvent.Totals;
import dev.gyre.stream.api.Change;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;

/**
 * The job on tables, written for Flink. Only the join waits for the watermark; the later steps process their records as
 * they arrive, which gives the same final table.
 */
@SuppressWarnings({"NullAway.Init", "serial"}) // Flink calls open first, and serializes functions only within this JVM
final class FlinkSalesJob {
    /** An account's region at the watermark, and its later events in the order of time. */
    private record Account(String region, List<ShopEvent> waiting) {}

    /** The version of an order that counts. */
    private record Version(Market market, long cents, long time) {}

    /** An amount to add to a market's totals. */
    private record Delta(Market market, long orders, long cents) {
        Delta plus(Delta other) {
            return new Delta(market, orders + other.orders, cents + other.cents);
        }
    }

    private static final Codec<ShopEvent> EVENT = new Codec<>(
            ShopEvent.class,
            (event, out) -> {
                out.writeBoolean(event instanceof Move);
                switch (event) {
                    case Move move -> writeTexts(out, move.account(), move.region());
                    case Order order -> {
                        writeTexts(out, order.id(), order.account(), order.product());
                        out.writeLong(order.cents());
                    }
                }
                out.writeLong(event.time());
            },
            in -> in.readBoolean()
                    ? new Move(readText(in), readText(in), in.readLong())
                    : new Order(readText(in), readText(in), readText(in), in.readLong(), in.readLong()));

    private static final Codec<Account> ACCOUNT = new Codec<>(
            Account.class,
            (account, out) -> {
                writeTexts(out, account.region());
                out.writeInt(account.waiting().size());
                for (var event : account.waiting()) {
                    EVENT.serialize(event, out);
                }
            },
            in -> {
                var region = readText(in);
                var waiting = new ShopEvent[in.readInt()];
                for (int i = 0; i < waiting.length; i++) {
                    waiting[i] = EVENT.deserialize(in);
                }
                return new Account(region, List.of(waiting));
            });

    private static final Codec<Market> MARKET = new Codec<>(
            Market.class,
            (market, out) -> writeTexts(out, market.region(), market.product()),
            in -> new Market(readText(in), readText(in)));

    private static final Codec<Sale> SALE = new Codec<>(
            Sale.class,
            (sale, out) -> {
                writeTexts(out, sale.order());
                MARKET.serialize(sale.market(), out);
                out.writeLong(sale.cents());
            },
            in -> new Sale(readText(in), MARKET.deserialize(in), in.readLong()));

    private static final Codec<Version> VERSION = new Codec<>(
            Version.class,
            (version, out) -> {
                MARKET.serialize(version.market(), out);
                writeLongs(out, version.cents(), version.time());
            },
            in -> new Version(MARKET.deserialize(in), in.readLong(), in.readLong()));

    private static final Codec<Delta> DELTA = new Codec<>(
            Delta.class,
            (delta, out) -> {
                MARKET.serialize(delta.market(), out);
                writeLongs(out, delta.orders(), delta.cents());
            },
            in -> new Delta(MARKET.deserialize(in), in.readLong(), in.readLong()));

    private static final Codec<Totals> TOTALS = new Codec<>(
            Totals.class,
            (totals, out) -> writeLongs(out, totals.orders(), totals.cents()),
            in -> new Totals(in.readLong(), in.readLong()));

    private FlinkSalesJob() {}

    static void addTo(StreamExecutionEnvironment environment, Input<ShopEvent> events, boolean isCombined) {
        var source = new FlinkInput<>(events, new Time<ShopEvent>(ShopEvent::time, Shop.OUT_OF_ORDERNESS));
        var deltas = environment
                .fromSource(source, WatermarkStrategy.noWatermarks(), "events", EVENT.type())
                .keyBy(ShopEvent::account, Types.STRING)
                .process(new JoinRegion(), SALE.type())
                .keyBy(Sale::order, Types.STRING)
                .process(new KeepLastVersion(), DELTA.type());
        if (isCombined) {
            var combiner = new Combiner<Market, Delta>(SalesJob.INTERVAL, Delta::market, Delta::plus);
            deltas = deltas.transform("combine", DELTA.type(), combiner);
        }
        deltas.keyBy(Delta::market, MARKET.type())
                .process(new Sum(), Codec.chained())
                .sinkTo(new TallySink<>());
    }

    /** Joins each order with the region that its account had at the order's time. */
    private static final class JoinRegion extends KeyedProcessFunction<String, ShopEvent, Sale> {
        private static final Account UNKNOWN = new Account("", List.of());
        private static final Comparator<ShopEvent> BY_TIME_WITH_MOVES_FIRST =
                Comparator.comparingLong(ShopEvent::time).thenComparing(event -> event instanceof Order);

        private transient ValueState<Account> state;

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext().getState(new ValueStateDescriptor<>("account", ACCOUNT));
        }

        @Override
        public void processElement(ShopEvent event, Context context, Collector<Sale> out) throws IOException {
            var account = Objects.requireNonNullElse(state.value(), UNKNOWN);
            var waiting = new ArrayList<>(account.waiting());
            waiting.add(event);
            waiting.sort(BY_TIME_WITH_MOVES_FIRST);
            state.update(new Account(account.region(), waiting));
            context.timerService().registerEventTimeTimer(event.time());
        }

        @Override
        public void onTimer(long time, OnTimerContext context, Collector<Sale> out) throws IOException {
            var account = state.value();
            var region = account.region();
            var waiting = account.waiting();
            int due = 0;
            for (; due < waiting.size() && waiting.get(due).time() <= time; due++) {
                switch (waiting.get(due)) {
                    case Move move -> region = move.region();
                    case Order order -> out.collect(order.in(region));
                }
            }
            state.update(new Account(region, List.copyOf(waiting.subList(due, waiting.size()))));
        }
    }

    /** Emits the difference that a version of an order makes, unless a later one has arrived before it. */
    private static final class KeepLastVersion extends KeyedProcessFunction<String, Sale, Delta> {
        private transient ValueState<Version> state;

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext().getState(new ValueStateDescriptor<>("last version", VERSION));
        }

        @Override
        public void processElement(Sale sale, Context context, Collector<Delta> out) throws IOException {
            var last = state.value();
            if (last != null && last.time() > context.timestamp()) {
                return;
            }
            state.update(new Version(sale.market(), sale.cents(), context.timestamp()));
            if (last != null && last.market().equals(sale.market())) {
                out.collect(new Delta(sale.market(), 0, sale.cents() - last.cents()));
                return;
            }
            if (last != null) {
                out.collect(new Delta(last.market(), -1, -last.cents()));
            }
            out.collect(new Delta(sale.market(), 1, sale.cents()));
        }
    }

    /** Adds up the differences of a market, and emits the changes of its row. */
    private static final class Sum extends KeyedProcessFunction<Market, Delta, Change<MarketTotals>> {
        private transient ValueState<Totals> state;

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext().getState(new ValueStateDescriptor<>("totals", TOTALS));
        }

        @Override
        public void processElement(Delta delta, Context context, Collector<Change<MarketTotals>> out)
                throws IOException {
            var old = Objects.requireNonNullElse(state.value(), Totals.NONE);
            var totals = new Totals(old.orders() + delta.orders(), old.cents() + delta.cents());
            state.update(totals);
            var before = new MarketTotals(delta.market(), old);
            var after = new MarketTotals(delta.market(), totals);
            if (old.equals(totals)) {
                return;
            }
            if (old.equals(Totals.NONE)) {
                out.collect(Change.insert(after));
            } else {
                out.collect(totals.equals(Totals.NONE) ? Change.delete(before) : Change.update(before, after));
            }
        }
    }
}
