package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.nexmark.Event.Auction;
import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.queries.Joins.NewSeller;
import dev.gyre.bench.nexmark.queries.Rankings;
import dev.gyre.bench.nexmark.queries.Sales.Sale;
import dev.gyre.bench.nexmark.queries.Windowing;
import dev.gyre.bench.stateful.flink.Codecs.Pair;
import dev.gyre.bench.stateful.flink.Functions.Function2;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Objects;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.functions.co.KeyedCoProcessFunction;
import org.apache.flink.util.Collector;

/** The stateful functions with two inputs of the queries on Flink. */
@SuppressWarnings({"NullAway.Init", "serial"}) // Flink calls open first, and serializes them only within this JVM
final class CoFunctions {
    private CoFunctions() {}

    /** An inner join without bounds in time, which keeps both inputs. */
    static final class Join<L, R, O> extends KeyedCoProcessFunction<Long, L, R, O> {
        private final Codec<L> leftCodec;
        private final Codec<R> rightCodec;
        private final Function2<L, R, O> pair;
        private transient ListState<L> lefts;
        private transient ListState<R> rights;

        Join(Codec<L> leftCodec, Codec<R> rightCodec, Function2<L, R, O> pair) {
            this.leftCodec = leftCodec;
            this.rightCodec = rightCodec;
            this.pair = pair;
        }

        @Override
        public void open(OpenContext context) {
            lefts = getRuntimeContext().getListState(new ListStateDescriptor<>("lefts", leftCodec));
            rights = getRuntimeContext().getListState(new ListStateDescriptor<>("rights", rightCodec));
        }

        @Override
        public void processElement1(L left, Context context, Collector<O> out) throws Exception {
            lefts.add(left);
            rights.get().forEach(right -> out.collect(pair.apply(left, right)));
        }

        @Override
        public void processElement2(R right, Context context, Collector<O> out) throws Exception {
            rights.add(right);
            lefts.get().forEach(left -> out.collect(pair.apply(left, right)));
        }
    }

    /**
     * Emits the winning bid when an auction expires. Its input is not sorted by time: only bids whose auction is not in
     * the state wait, until the watermark shows that it will not come.
     */
    static final class Auctioneer extends KeyedCoProcessFunction<Long, Bid, Auction, Sale> {
        /** Bids within this time share the timer that removes them. */
        private static final long CLEAN_UP_MILLIS = 1_000;

        private transient ValueState<Auction> open;
        private transient ValueState<Bid> best;
        private transient ListState<Bid> waiting;

        @Override
        public void open(OpenContext context) {
            open = getRuntimeContext().getState(new ValueStateDescriptor<>("auction", Codecs.AUCTION));
            best = getRuntimeContext().getState(new ValueStateDescriptor<>("best bid", Codecs.BID));
            waiting = getRuntimeContext().getListState(new ListStateDescriptor<>("waiting", Codecs.BID));
        }

        @Override
        public void processElement1(Bid bid, Context context, Collector<Sale> out) throws Exception {
            var auction = open.value();
            if (auction == null) {
                waiting.add(bid);
                context.timerService().registerEventTimeTimer((bid.dateTime() / CLEAN_UP_MILLIS + 1) * CLEAN_UP_MILLIS);
            } else {
                offer(auction, bid);
            }
        }

        @Override
        public void processElement2(Auction auction, Context context, Collector<Sale> out) throws Exception {
            open.update(auction);
            context.timerService().registerEventTimeTimer(auction.expires());
            for (var bid : waiting.get()) {
                offer(auction, bid);
            }
            waiting.clear();
        }

        private void offer(Auction auction, Bid bid) throws IOException {
            if (auction.accepts(bid)
                    && Rankings.BY_MERIT.compare(bid, Objects.requireNonNullElse(best.value(), bid)) >= 0) {
                best.update(bid);
            }
        }

        @Override
        public void onTimer(long time, OnTimerContext context, Collector<Sale> out) throws Exception {
            var auction = open.value();
            if (auction == null) {
                var later = new ArrayList<Bid>();
                waiting.get().forEach(later::add);
                later.removeIf(bid -> bid.dateTime() <= time);
                waiting.update(later);
            } else if (time == auction.expires()) {
                var bid = best.value();
                if (bid != null) {
                    out.collect(new Sale(auction, bid));
                }
                open.clear();
                best.clear();
            }
        }
    }

    /** Emits, at the end of a window, a person who has registered in it and has a count of auctions in it. */
    static final class NewSellers extends KeyedCoProcessFunction<Long, NewSeller, Pair, NewSeller> {
        private transient ValueState<NewSeller> registered;
        private transient MapState<Long, Boolean> selling;

        @Override
        public void open(OpenContext context) {
            registered = getRuntimeContext().getState(new ValueStateDescriptor<>("person", Codecs.NEW_SELLER));
            selling = getRuntimeContext().getMapState(new MapStateDescriptor<>("selling", Types.LONG, Types.BOOLEAN));
        }

        @Override
        public void processElement1(NewSeller person, Context context, Collector<NewSeller> out) throws IOException {
            registered.update(person);
            context.timerService().registerEventTimeTimer(lastMillis(person));
        }

        /** Notes the window of a count, whose timestamp is the window's last millisecond. */
        @Override
        public void processElement2(Pair count, Context context, Collector<NewSeller> out) throws Exception {
            selling.put(context.timestamp(), true);
            context.timerService().registerEventTimeTimer(context.timestamp());
        }

        @Override
        public void onTimer(long time, OnTimerContext context, Collector<NewSeller> out) throws Exception {
            var person = registered.value();
            if (person != null && lastMillis(person) == time) {
                if (selling.contains(time)) {
                    out.collect(person);
                }
                registered.clear();
            }
            selling.remove(time);
        }

        private static long lastMillis(NewSeller person) {
            return person.start() + Windowing.SIZE.toMillis() - 1;
        }
    }
}
