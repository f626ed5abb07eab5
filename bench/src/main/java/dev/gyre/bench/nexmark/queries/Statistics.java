package dev.gyre.bench.nexmark.queries;

import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The daily reports. Their results are tables that change with every bid. */
public final class Statistics {
    /** A count over all bids, and one for each range of prices. A set of these four counts is a mask of four bits. */
    public record Counts(long all, long low, long medium, long high) {
        static final Counts ZERO = new Counts(0, 0, 0, 0);

        /** Returns the mask of the two counts to which a price belongs. */
        public static int maskOf(long price) {
            return price < 10_000 ? 0b0011 : price < 1_000_000 ? 0b0101 : 0b1001;
        }

        Counts increment(int mask) {
            return mask == 0 ? this : plus(new Counts(mask & 1, (mask >> 1) & 1, (mask >> 2) & 1, (mask >> 3) & 1));
        }

        Counts plus(Counts other) {
            return new Counts(all + other.all, low + other.low, medium + other.medium, high + other.high);
        }
    }

    /** The state of q15 and q16: the time of the latest bid, the bids, and the distinct bidders and auctions. */
    public record Activity(long latest, Counts bids, Counts bidders, Counts auctions) {
        /** The state before the first bid. */
        public static final Activity NONE = new Activity(0, Counts.ZERO, Counts.ZERO, Counts.ZERO);

        /** Adds a bid, given the masks of the counts for which its bidder and its auction are new. */
        public Activity plus(long dateTime, long price, int newBidder, int newAuction) {
            return new Activity(
                    Math.max(latest, dateTime),
                    bids.increment(Counts.maskOf(price)),
                    bidders.increment(newBidder),
                    auctions.increment(newAuction));
        }
    }

    /** The state of q17. */
    public record Prices(Counts bids, long min, long max, long sum) {
        /** The state before the first bid. */
        public static final Prices NONE = new Prices(Counts.ZERO, Long.MAX_VALUE, Long.MIN_VALUE, 0);

        /** Adds the price of a bid. */
        public Prices plus(long price) {
            return new Prices(
                    bids.increment(Counts.maskOf(price)), Math.min(min, price), Math.max(max, price), sum + price);
        }

        Prices merge(Prices other) {
            return new Prices(
                    bids.plus(other.bids), Math.min(min, other.min), Math.max(max, other.max), sum + other.sum);
        }
    }

    /** The key of q16. */
    public record ChannelDay(String channel, LocalDate day) {}

    /** The key of q17. */
    public record AuctionDay(long auction, LocalDate day) {}

    /** A row of q15. */
    public record DayReport(LocalDate day, Counts bids, Counts bidders, Counts auctions) {
        /** Returns the row for a key and its state. */
        public static DayReport of(LocalDate day, Activity activity) {
            return new DayReport(day, activity.bids(), activity.bidders(), activity.auctions());
        }
    }

    /** A row of q16. */
    public record ChannelReport(ChannelDay key, LocalTime lastMinute, Counts bids, Counts bidders, Counts auctions) {
        /** Returns the row for a key and its state. */
        public static ChannelReport of(ChannelDay key, Activity activity) {
            var minute = LocalTime.MIDNIGHT.plusMinutes(TimeUnit.MILLISECONDS.toMinutes(activity.latest()));
            return new ChannelReport(key, minute, activity.bids(), activity.bidders(), activity.auctions());
        }
    }

    /** A row of q17. */
    public record AuctionReport(AuctionDay key, Counts bids, long min, long max, long average, long sum) {
        /** Returns the row for a key and its state. */
        public static AuctionReport of(AuctionDay key, Prices prices) {
            long average = prices.sum() / prices.bids().all();
            return new AuctionReport(key, prices.bids(), prices.min(), prices.max(), average, prices.sum());
        }
    }

    private Statistics() {}

    /** Counts the bids, the distinct bidders and the distinct auctions of each day. */
    static Stream<Change<DayReport>> q15(Events events) {
        return events.bids()
                .keyBy("day", Bid::day)
                .process("activity", new CountDistinct<LocalDate>())
                .entries()
                .map(day -> day.value().map(activity -> DayReport.of(day.key(), activity)));
    }

    /** Counts the same for each channel and day. */
    static Stream<Change<ChannelReport>> q16(Events events) {
        return events.bids()
                .keyBy("channel and day", bid -> new ChannelDay(bid.channel(), bid.day()))
                .process("activity", new CountDistinct<ChannelDay>())
                .entries()
                .map(channel -> channel.value().map(activity -> ChannelReport.of(channel.key(), activity)));
    }

    /** Summarizes the prices for each auction and day. */
    static Stream<Change<AuctionReport>> q17(Events events) {
        Aggregate<Bid, Prices, Prices> summary =
                Aggregate.of(() -> Prices.NONE, (prices, bid) -> prices.plus(bid.price()), Prices::merge, all -> all);
        return events.bids()
                .keyBy("auction and day", bid -> new AuctionDay(bid.auction(), bid.day()))
                .aggregate("prices", summary)
                .mapWithKey(AuctionReport::of)
                .changes()
                .values();
    }

    /** Keeps the IDs that it has counted in map state, so that a snapshot writes only the new ones. */
    private static final class CountDistinct<K> implements ProcessFunction<K, Bid, Change<Activity>> {
        private static final StateSpec<State<Activity>> ACTIVITY = StateSpec.value("activity");
        private static final StateSpec<MapState<Long, Integer>> BIDDERS = StateSpec.map("bidders");
        private static final StateSpec<MapState<Long, Integer>> AUCTIONS = StateSpec.map("auctions");

        @Override
        public List<StateSpec<?>> states() {
            return List.of(ACTIVITY, BIDDERS, AUCTIONS);
        }

        @Override
        public void onRecord(Bid bid, ProcessContext<K, Change<Activity>> context) {
            int mask = Counts.maskOf(bid.price());
            int newBidder = mark(context.state(BIDDERS), bid.bidder(), mask);
            int newAuction = mark(context.state(AUCTIONS), bid.auction(), mask);
            var activity = context.state(ACTIVITY);
            var before = activity.get();
            var after = before.orElse(Activity.NONE).plus(bid.dateTime(), bid.price(), newBidder, newAuction);
            activity.set(after);
            context.emit(new Change<>(before, Optional.of(after)));
        }

        /** Notes that an ID is part of some counts, and returns the mask of those to which it is new. */
        private static int mark(MapState<Long, Integer> counted, long id, int mask) {
            int known = counted.get(id).orElse(0);
            if ((known | mask) != known) {
                counted.put(id, known | mask);
            }
            return mask & ~known;
        }
    }
}
