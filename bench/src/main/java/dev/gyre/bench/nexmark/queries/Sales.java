package dev.gyre.bench.nexmark.queries;

import dev.gyre.bench.nexmark.Event.Auction;
import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import java.util.Comparator;
import java.util.List;

/** The queries about the winning bids of closed auctions. */
public final class Sales {
    /** The number of a seller's sales that q6 averages. */
    public static final int RECENT_SALES = 10;

    private static final Aggregate<Sale, Average, Long> AVERAGE_PRICE = Aggregate.of(
            () -> new Average(0, 0),
            (average, sale) -> average.plus(Average.of(sale.bid().price())),
            Average::plus,
            Average::value);

    /** A row of q9: an auction and its winning bid. */
    public record Sale(Auction auction, Bid bid) {}

    /** A row of q4, whose key is a category, or of q6, whose key is a seller. */
    public record AveragePrice(long key, long price) {}

    /** The accumulator of q4 and q6. */
    public record Average(long sum, long count) {
        /** Returns the average of one price. */
        public static Average of(long price) {
            return new Average(price, 1);
        }

        /** Returns the average of these prices and those of {@code other}. */
        public Average plus(Average other) {
            return new Average(sum + other.sum, count + other.count);
        }

        /** Returns the average, rounded down. */
        public long value() {
            return sum / count;
        }
    }

    private Sales() {}

    /** Keeps the average winning price of each category. */
    static Stream<Change<AveragePrice>> q4(Events events) {
        return q9(events)
                .keyBy("category", sale -> sale.auction().category())
                .aggregate("average price", AVERAGE_PRICE)
                .mapWithKey(AveragePrice::new)
                .changes()
                .values();
    }

    /** Emits, for each sale, the average price of the seller's last ten sales. */
    static Stream<AveragePrice> q6(Events events) {
        return q9(events)
                .keyBy("seller", sale -> sale.auction().seller())
                .byTime(Comparator.comparingLong(sale -> sale.auction().id()))
                .countWindow("recent sales", RECENT_SALES, 1, AVERAGE_PRICE)
                .entries()
                .map(seller -> new AveragePrice(seller.key(), seller.value()));
    }

    /** Emits the winning bid of each auction when the auction expires. */
    static Stream<Sale> q9(Events events) {
        var timed = events.timed();
        var bids = timed.bids().keyBy("auction", Bid::auction);
        var auctions = timed.auctions().keyBy("id", Auction::id);
        return bids.byTime()
                .process("auctioneer", auctions.byTime(), new Auctioneer())
                .values();
    }

    /** Runs an auction. Its input is in time order, so a bid is valid exactly if the auction is in the state. */
    private static final class Auctioneer implements CoProcessFunction<Long, Bid, Auction, Sale> {
        private static final StateSpec<State<Auction>> OPEN = StateSpec.value("auction");
        private static final StateSpec<State<Bid>> BEST = StateSpec.value("best bid");

        @Override
        public List<StateSpec<?>> states() {
            return List.of(OPEN, BEST);
        }

        @Override
        public void onRight(Auction auction, ProcessContext<Long, Sale> context) {
            context.state(OPEN).set(auction);
            context.setTimer(EventTime.ofMillis(auction.expires()));
        }

        @Override
        public void onLeft(Bid bid, ProcessContext<Long, Sale> context) {
            if (context.state(OPEN).get().isPresent()) {
                var best = context.state(BEST);
                if (Rankings.BY_MERIT.compare(bid, best.orElse(bid)) >= 0) {
                    best.set(bid);
                }
            }
        }

        @Override
        public void onTimer(long time, ProcessContext<Long, Sale> context) {
            var auction = context.state(OPEN).get().orElseThrow();
            context.state(BEST).get().ifPresent(bid -> context.emit(new Sale(auction, bid)));
            context.state(OPEN).clear();
            context.state(BEST).clear();
        }
    }
}
