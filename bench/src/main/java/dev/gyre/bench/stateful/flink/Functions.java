package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.Generator;
import dev.gyre.bench.nexmark.Generator.SideRow;
import dev.gyre.bench.nexmark.queries.Joins.EnrichedBid;
import dev.gyre.bench.nexmark.queries.Sales;
import dev.gyre.bench.nexmark.queries.Sales.AveragePrice;
import dev.gyre.bench.nexmark.queries.Statistics.Activity;
import dev.gyre.bench.nexmark.queries.Statistics.Counts;
import dev.gyre.bench.stateful.flink.Codecs.BriefBid;
import dev.gyre.bench.stateful.flink.Codecs.BriefSale;
import dev.gyre.stream.api.Change;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichFlatMapFunction;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.common.typeutils.base.LongSerializer;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;

/** The stateful functions with one input of the queries on Flink. */
@SuppressWarnings({"NullAway.Init", "serial"}) // Flink calls open first, and serializes them only within this JVM
final class Functions {
    /** A function of two arguments that Flink can serialize. */
    interface Function2<A, B, R> extends BiFunction<A, B, R>, Serializable {}

    /** Returns the next state of a key, or the same object if the record does not change it. */
    interface Step<S, T> extends Serializable {
        S next(@Nullable S state, T record);
    }

    private Functions() {}

    /** A running aggregate, which emits the changes of a table with one row per key. */
    static final class Running<K, T, S, R> extends KeyedProcessFunction<K, T, Change<R>> {
        private final Codec<S> codec;
        private final Step<S, T> step;
        private final Function2<K, S, R> row;
        private transient ValueState<S> state;

        Running(Codec<S> codec, Step<S, T> step, Function2<K, S, R> row) {
            this.codec = codec;
            this.step = step;
            this.row = row;
        }

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext().getState(new ValueStateDescriptor<>("state", codec));
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // the contract of Step
        public void processElement(T record, Context context, Collector<Change<R>> out) throws IOException {
            var before = state.value();
            var after = step.next(before, record);
            if (after != before) {
                state.update(after);
                out.collect(change(before, after).map(value -> row.apply(context.getCurrentKey(), value)));
            }
        }
    }

    private static <S> Change<S> change(@Nullable S before, S after) {
        return new Change<>(Optional.ofNullable(before), Optional.of(after));
    }

    /** Sorts a seller's sales by time, and emits the average of the recent ones for each. */
    static final class RecentAverage extends KeyedProcessFunction<Long, BriefSale, AveragePrice> {
        private transient MapState<Long, List<BriefSale>> salesByTime;
        private transient ValueState<List<Long>> recent;

        @Override
        public void open(OpenContext context) {
            salesByTime = getRuntimeContext()
                    .getMapState(
                            new MapStateDescriptor<>("sales", LongSerializer.INSTANCE, Codecs.list(Codecs.BRIEF_SALE)));
            recent = getRuntimeContext()
                    .getState(new ValueStateDescriptor<>("recent", Codecs.list(LongSerializer.INSTANCE)));
        }

        @Override
        public void processElement(BriefSale sale, Context context, Collector<AveragePrice> out) throws Exception {
            var sales = new ArrayList<>(Objects.requireNonNullElse(salesByTime.get(context.timestamp()), List.of()));
            sales.add(sale);
            sales.sort(Comparator.comparingLong(BriefSale::auction));
            salesByTime.put(context.timestamp(), sales);
            context.timerService().registerEventTimeTimer(context.timestamp());
        }

        @Override
        public void onTimer(long time, OnTimerContext context, Collector<AveragePrice> out) throws Exception {
            var prices = new ArrayList<>(Objects.requireNonNullElse(recent.value(), List.of()));
            for (var sale : salesByTime.get(time)) {
                if (prices.size() == Sales.RECENT_SALES) {
                    prices.removeFirst();
                }
                prices.add(sale.price());
                long sum = prices.stream().mapToLong(price -> price).sum();
                out.collect(new AveragePrice(sale.seller(), sum / prices.size()));
            }
            recent.update(prices);
            salesByTime.remove(time);
        }
    }

    /** Counts bids, and distinct bidders and auctions. */
    static final class CountDistinct<K, R> extends KeyedProcessFunction<K, BriefBid, Change<R>> {
        private final Function2<K, Activity, R> row;
        private transient ValueState<Activity> activity;
        private transient MapState<Long, Integer> bidders;
        private transient MapState<Long, Integer> auctions;

        CountDistinct(Function2<K, Activity, R> row) {
            this.row = row;
        }

        @Override
        public void open(OpenContext context) {
            activity = getRuntimeContext().getState(new ValueStateDescriptor<>("activity", Codecs.ACTIVITY));
            bidders = getRuntimeContext().getMapState(new MapStateDescriptor<>("bidders", Types.LONG, Types.INT));
            auctions = getRuntimeContext().getMapState(new MapStateDescriptor<>("auctions", Types.LONG, Types.INT));
        }

        @Override
        public void processElement(BriefBid bid, Context context, Collector<Change<R>> out) throws Exception {
            int mask = Counts.maskOf(bid.price());
            var before = activity.value();
            var after = Objects.requireNonNullElse(before, Activity.NONE)
                    .plus(
                            bid.dateTime(),
                            bid.price(),
                            mark(bidders, bid.bidder(), mask),
                            mark(auctions, bid.auction(), mask));
            activity.update(after);
            out.collect(change(before, after).map(value -> row.apply(context.getCurrentKey(), value)));
        }

        private static int mark(MapState<Long, Integer> counted, long id, int mask) throws Exception {
            int known = Objects.requireNonNullElse(counted.get(id), 0);
            if ((known | mask) != known) {
                counted.put(id, known | mask);
            }
            return mask & ~known;
        }
    }

    /** Looks bids up in a copy of the side input that each task loads when it starts, as the suite's lookup join does. */
    static final class Enrich extends RichFlatMapFunction<Bid, EnrichedBid> {
        private transient Map<Long, SideRow> rows;

        @Override
        public void open(OpenContext context) {
            rows = Generator.sideInput().stream().collect(Collectors.toMap(SideRow::key, row -> row));
        }

        @Override
        public void flatMap(Bid bid, Collector<EnrichedBid> out) {
            var row = rows.get(bid.auction() % Generator.SIDE_INPUT_ROWS);
            if (row != null) {
                out.collect(EnrichedBid.of(bid, row));
            }
        }
    }
}
