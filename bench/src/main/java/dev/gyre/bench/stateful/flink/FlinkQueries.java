package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.Input;
import dev.gyre.bench.nexmark.Event;
import dev.gyre.bench.nexmark.Event.Auction;
import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.Event.Person;
import dev.gyre.bench.nexmark.Generator;
import dev.gyre.bench.nexmark.queries.Joins;
import dev.gyre.bench.nexmark.queries.Joins.ExpandedBid;
import dev.gyre.bench.nexmark.queries.Joins.LocalItem;
import dev.gyre.bench.nexmark.queries.Joins.NewSeller;
import dev.gyre.bench.nexmark.queries.Leaders;
import dev.gyre.bench.nexmark.queries.Query;
import dev.gyre.bench.nexmark.queries.Rankings;
import dev.gyre.bench.nexmark.queries.Rankings.BidderAuction;
import dev.gyre.bench.nexmark.queries.Rankings.RankedBid;
import dev.gyre.bench.nexmark.queries.Sales.Average;
import dev.gyre.bench.nexmark.queries.Sales.AveragePrice;
import dev.gyre.bench.nexmark.queries.Sales.Sale;
import dev.gyre.bench.nexmark.queries.Selections.ChannelBid;
import dev.gyre.bench.nexmark.queries.Selections.Directories;
import dev.gyre.bench.nexmark.queries.Selections.EuroBid;
import dev.gyre.bench.nexmark.queries.Selections.LargeBid;
import dev.gyre.bench.nexmark.queries.Selections.Offer;
import dev.gyre.bench.nexmark.queries.Selections.PlainBid;
import dev.gyre.bench.nexmark.queries.Statistics.AuctionDay;
import dev.gyre.bench.nexmark.queries.Statistics.AuctionReport;
import dev.gyre.bench.nexmark.queries.Statistics.ChannelDay;
import dev.gyre.bench.nexmark.queries.Statistics.ChannelReport;
import dev.gyre.bench.nexmark.queries.Statistics.DayReport;
import dev.gyre.bench.nexmark.queries.Statistics.Prices;
import dev.gyre.bench.nexmark.queries.Windowing;
import dev.gyre.bench.nexmark.queries.Windowing.ArrivalCount;
import dev.gyre.bench.nexmark.queries.Windowing.HotItem;
import dev.gyre.bench.nexmark.queries.Windowing.Session;
import dev.gyre.bench.stateful.flink.CoFunctions.Auctioneer;
import dev.gyre.bench.stateful.flink.CoFunctions.Join;
import dev.gyre.bench.stateful.flink.CoFunctions.NewSellers;
import dev.gyre.bench.stateful.flink.Codecs.BriefBid;
import dev.gyre.bench.stateful.flink.Codecs.BriefSale;
import dev.gyre.bench.stateful.flink.Codecs.Pair;
import dev.gyre.bench.stateful.flink.FlinkInput.Time;
import dev.gyre.bench.stateful.flink.Functions.CountDistinct;
import dev.gyre.bench.stateful.flink.Functions.Enrich;
import dev.gyre.bench.stateful.flink.Functions.Function2;
import dev.gyre.bench.stateful.flink.Functions.RecentAverage;
import dev.gyre.bench.stateful.flink.Functions.Running;
import dev.gyre.stream.api.Change;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.ReduceFunction;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.KeyedStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.windowing.WindowFunction;
import org.apache.flink.streaming.api.windowing.assigners.EventTimeSessionWindows;
import org.apache.flink.streaming.api.windowing.assigners.SlidingEventTimeWindows;
import org.apache.flink.streaming.api.windowing.assigners.TumblingEventTimeWindows;
import org.apache.flink.streaming.api.windowing.windows.TimeWindow;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;

/**
 * The queries of Nexmark on Flink. They share the records and the pure functions of Gyre's queries, and emit the same
 * rows. Records are cut down to the fields that are needed, and windows are pre-aggregated, before an exchange.
 */
record FlinkQueries(StreamExecutionEnvironment environment, Input<Event> input) {
    private static final Time<Event> EVENT_TIME = new Time<>(Event::dateTime, Generator.OUT_OF_ORDERNESS);

    /** Flink's windows of processing time would not fire at the end of the input. */
    private static final Time<Event> ARRIVAL_TIME = new Time<>(event -> System.currentTimeMillis(), Duration.ZERO);

    private static final ReduceFunction<Pair> SUM = (one, other) -> new Pair(one.key(), one.value() + other.value());

    /** Adds a query to the environment. */
    void add(Query query, Path files) {
        switch (query) {
            case Q0 -> tally(bids().map(PlainBid::of, Codec.chained()));
            case Q1 -> tally(bids().map(EuroBid::of, Codec.chained()));
            case Q2 -> tally(bids().filter(bid -> bid.auction() % 123 == 0).map(Offer::of, Codec.chained()));
            case Q3 -> tally(q3());
            case Q4 -> tally(q4());
            case Q5 -> tally(q5());
            case Q6 -> tally(q6());
            case Q7 -> tally(q7());
            case Q8 -> tally(q8());
            case Q9 -> tally(q9());
            case Q10 -> q10(files);
            case Q11 -> tally(q11());
            case Q12 -> tally(q12());
            case Q13 -> tally(bids().flatMap(new Enrich(), Codec.chained()));
            case Q14 -> tally(bids().flatMap((bid, out) -> LargeBid.of(bid).ifPresent(out::collect), Codec.chained()));
            case Q15 -> tally(q15());
            case Q16 -> tally(q16());
            case Q17 -> tally(q17());
            case Q18 -> tally(q18());
            case Q19 -> tally(q19());
            case Q20 -> tally(q20());
            case Q21 ->
                tally(bids().flatMap((bid, out) -> ChannelBid.of(bid).ifPresent(out::collect), Codec.chained()));
            case Q22 -> tally(bids().map(Directories::of, Codec.chained()));
        }
    }

    private DataStream<LocalItem> q3() {
        var events = events(null);
        var sellers = persons(events).filter(Joins::isLocal).keyBy(Person::id, Types.LONG);
        return auctions(events)
                .filter(auction -> auction.category() == Joins.CATEGORY)
                .keyBy(Auction::seller, Types.LONG)
                .connect(sellers)
                .process(new Join<>(Codecs.AUCTION, Codecs.PERSON, LocalItem::of), Codec.chained());
    }

    private DataStream<Change<AveragePrice>> q4() {
        var average = new Running<Long, Pair, Average, AveragePrice>(
                Codecs.AVERAGE,
                (state, sale) -> state == null ? Average.of(sale.value()) : state.plus(Average.of(sale.value())),
                (category, state) -> new AveragePrice(category, state.value()));
        return q9().map(sale -> new Pair(sale.auction().category(), sale.bid().price()), Codecs.PAIR.type())
                .keyBy(Pair::key, Types.LONG)
                .process(average, Codec.chained());
    }

    private DataStream<HotItem> q5() {
        var leaders = Codecs.leaders(Codecs.HOT_ITEM).type();
        var ones = bids(events(EVENT_TIME)).map(bid -> new Pair(bid.auction(), 1), Codecs.PAIR.type());
        var items = counted(ones, Windowing.SLIDE)
                .window(SlidingEventTimeWindows.of(Windowing.SIZE, Windowing.SLIDE))
                .reduce(
                        SUM,
                        row((count, window) ->
                                Leaders.of(count.value(), new HotItem(window.getStart(), count.key(), count.value()))),
                        leaders);
        return leaders(items, Windowing.SLIDE);
    }

    private DataStream<AveragePrice> q6() {
        return q9().map(
                        sale -> new BriefSale(
                                sale.auction().seller(),
                                sale.auction().id(),
                                sale.bid().price()),
                        Codecs.BRIEF_SALE.type())
                .keyBy(BriefSale::seller, Types.LONG)
                .process(new RecentAverage(), Codec.chained());
    }

    private DataStream<PlainBid> q7() {
        var bids = bids(events(EVENT_TIME))
                .map(
                        bid -> Leaders.of(bid.price(), bid),
                        Codecs.leaders(Codecs.BID).type());
        return leaders(bids, Windowing.SIZE).map(PlainBid::of, Codec.chained());
    }

    private DataStream<NewSeller> q8() {
        var events = events(EVENT_TIME);
        long size = Windowing.SIZE.toMillis();
        var ones = auctions(events).map(auction -> new Pair(auction.seller(), 1), Codecs.PAIR.type());
        return persons(events)
                .map(
                        person -> new NewSeller(person.id(), person.name(), person.dateTime() / size * size),
                        Codecs.NEW_SELLER.type())
                .keyBy(NewSeller::id, Types.LONG)
                .connect(counted(ones, Windowing.SIZE))
                .process(new NewSellers(), Codec.chained());
    }

    private DataStream<Sale> q9() {
        var events = events(EVENT_TIME);
        return bids(events)
                .keyBy(Bid::auction, Types.LONG)
                .connect(auctions(events).keyBy(Auction::id, Types.LONG))
                .process(new Auctioneer(), Codec.chained());
    }

    private void q10(Path files) {
        var folder = new org.apache.flink.core.fs.Path(files.toUri());
        bids().sinkTo(FileSink.forRowFormat(folder, FlinkQueries::writeLine)
                .withBucketAssigner(new MinuteFolders())
                .build());
    }

    private static void writeLine(Bid bid, OutputStream out) throws IOException {
        var line = bid.auction() + "," + bid.bidder() + "," + bid.price() + "," + bid.dateTime() + "," + bid.extra()
                + "\n";
        out.write(line.getBytes(StandardCharsets.UTF_8));
    }

    private DataStream<Session> q11() {
        // Flink merges sessions that touch, so its gap is a millisecond shorter.
        return bids(events(EVENT_TIME))
                .map(bid -> new Pair(bid.bidder(), 1), Codecs.PAIR.type())
                .keyBy(Pair::key, Types.LONG)
                .window(EventTimeSessionWindows.withGap(Windowing.SIZE.minusMillis(1)))
                .reduce(
                        SUM,
                        row((count, window) ->
                                new Session(count.key(), count.value(), window.getStart(), window.getEnd() + 1)),
                        Codec.chained());
    }

    private DataStream<ArrivalCount> q12() {
        var ones = bids(events(ARRIVAL_TIME)).map(bid -> new Pair(bid.bidder(), 1), Codecs.PAIR.type());
        return counted(ones, Windowing.SIZE)
                .window(TumblingEventTimeWindows.of(Windowing.SIZE))
                .reduce(
                        SUM,
                        row((count, window) -> new ArrivalCount(count.key(), count.value(), window.getStart())),
                        Codec.chained());
    }

    private DataStream<Change<DayReport>> q15() {
        return briefBids(false)
                .keyBy(FlinkQueries::day, Codecs.DAY.type())
                .process(new CountDistinct<>(DayReport::of), Codec.chained());
    }

    private DataStream<Change<ChannelReport>> q16() {
        return briefBids(true)
                .keyBy(bid -> new ChannelDay(bid.channel(), day(bid)), Codecs.CHANNEL_DAY.type())
                .process(new CountDistinct<>(ChannelReport::of), Codec.chained());
    }

    private DataStream<Change<AuctionReport>> q17() {
        var summary = new Running<AuctionDay, BriefBid, Prices, AuctionReport>(
                Codecs.PRICES,
                (prices, bid) -> Objects.requireNonNullElse(prices, Prices.NONE).plus(bid.price()),
                AuctionReport::of);
        return briefBids(false)
                .keyBy(bid -> new AuctionDay(bid.auction(), day(bid)), Codecs.AUCTION_DAY.type())
                .process(summary, Codec.chained());
    }

    private DataStream<Change<Bid>> q18() {
        var last = new Running<BidderAuction, Bid, Bid, Bid>(
                Codecs.BID,
                (known, bid) -> known == null || Rankings.BY_TIME.compare(bid, known) > 0 ? bid : known,
                (key, bid) -> bid);
        return bids().keyBy(BidderAuction::of, Codecs.BIDDER_AUCTION.type()).process(last, Codec.chained());
    }

    private DataStream<Change<RankedBid>> q19() {
        var highest = new Running<Long, Bid, List<Bid>, List<Bid>>(
                Codecs.list(Codecs.BID),
                (top, bid) -> ranked(Objects.requireNonNullElse(top, List.of()), bid),
                (auction, top) -> top);
        return bids().keyBy(Bid::auction, Types.LONG)
                .process(highest, Codec.chained())
                .flatMap(
                        (top, out) -> Rankings.changedRanks(top.before().orElse(List.of()), top.row(), out::collect),
                        Codec.chained());
    }

    private static List<Bid> ranked(List<Bid> top, Bid bid) {
        int index = top.size();
        while (index > 0 && Rankings.BY_MERIT.compare(bid, top.get(index - 1)) > 0) {
            index--;
        }
        if (index == Rankings.TOP) {
            return top;
        }
        var next = new ArrayList<Bid>(top.size() + 1);
        next.addAll(top.size() < Rankings.TOP ? top : top.subList(0, Rankings.TOP - 1));
        next.add(index, bid);
        return next;
    }

    private DataStream<ExpandedBid> q20() {
        var events = events(null);
        var auctions = auctions(events)
                .filter(auction -> auction.category() == Joins.CATEGORY)
                .keyBy(Auction::id, Types.LONG);
        return bids(events)
                .keyBy(Bid::auction, Types.LONG)
                .connect(auctions)
                .process(new Join<>(Codecs.BID, Codecs.AUCTION, ExpandedBid::new), Codec.chained());
    }

    /** Returns the partial sums of each key and slice of time. */
    private static KeyedStream<Pair, Long> counted(DataStream<Pair> ones, Duration slice) {
        return ones.transform("count", Codecs.PAIR.type(), new Combiner<>(slice, Pair::key, SUM))
                .keyBy(Pair::key, Types.LONG);
    }

    /** Returns the leading rows of each tumbling window. */
    private static <T> DataStream<T> leaders(DataStream<Leaders<T>> rows, Duration size) {
        return rows.transform(
                        "leaders", rows.getType(), new Combiner<Long, Leaders<T>>(size, row -> 0L, Leaders::merge))
                .keyBy(row -> 0L, Types.LONG)
                .window(TumblingEventTimeWindows.of(size))
                .reduce(Leaders::merge)
                .flatMap((leaders, out) -> leaders.rows().forEach(out::collect), Codec.chained());
    }

    private static <R> WindowFunction<Pair, R, Long, TimeWindow> row(Function2<Pair, TimeWindow, R> row) {
        return (key, window, sums, out) -> out.collect(row.apply(sums.iterator().next(), window));
    }

    private DataStream<BriefBid> briefBids(boolean withChannel) {
        return bids().map(
                        bid -> new BriefBid(
                                bid.auction(),
                                bid.bidder(),
                                bid.price(),
                                bid.dateTime(),
                                withChannel ? bid.channel() : ""),
                        Codecs.BRIEF_BID.type());
    }

    private static LocalDate day(BriefBid bid) {
        return LocalDate.ofEpochDay(TimeUnit.MILLISECONDS.toDays(bid.dateTime()));
    }

    private DataStream<Event> events(@Nullable Time<Event> time) {
        return environment.fromSource(
                new FlinkInput<>(input, time), WatermarkStrategy.noWatermarks(), "events", Codec.chained());
    }

    private DataStream<Bid> bids() {
        return bids(events(null));
    }

    private static DataStream<Bid> bids(DataStream<Event> events) {
        return select(events, Bid.class, Codecs.BID);
    }

    private static DataStream<Auction> auctions(DataStream<Event> events) {
        return select(events, Auction.class, Codecs.AUCTION);
    }

    private static DataStream<Person> persons(DataStream<Event> events) {
        return select(events, Person.class, Codecs.PERSON);
    }

    private static <T> DataStream<T> select(DataStream<Event> events, Class<T> kind, Codec<T> codec) {
        return events.flatMap(
                (Event event, Collector<T> out) -> {
                    if (kind.isInstance(event)) {
                        out.collect(kind.cast(event));
                    }
                },
                codec.type());
    }

    private static <T> void tally(DataStream<T> results) {
        results.sinkTo(new TallySink<>());
    }
}
