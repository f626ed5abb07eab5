package dev.gyre.bench.nexmark.queries;

import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.queries.Selections.PlainBid;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.api.Windows;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The queries that aggregate bids in windows. */
public final class Windowing {
    /** The size of all windows, and the gap between sessions. */
    public static final Duration SIZE = Duration.ofSeconds(10);

    /** The slide of q5. */
    public static final Duration SLIDE = Duration.ofSeconds(2);

    /** A row of q5. */
    public record HotItem(long start, long auction, long bids) {}

    /** A row of q11. */
    public record Session(long bidder, long bids, long start, long end) {
        static Session of(Keyed<Long, WindowResult<Long>> entry) {
            var window = entry.value();
            return new Session(entry.key(), window.value(), millis(window.start()), millis(window.end()));
        }
    }

    /** A row of q12. */
    public record ArrivalCount(long bidder, long bids, long start) {}

    private Windowing() {}

    /** Finds the auctions with the most bids in each sliding window. */
    static Stream<HotItem> q5(Events events) {
        return events.timed()
                .bids()
                .keyBy("auction", Bid::auction)
                .window(Windows.sliding(SIZE, SLIDE))
                .count("bids")
                .entries()
                .map(count -> new HotItem(
                        millis(count.value().start()),
                        count.key(),
                        count.value().value()))
                .keyBy("window", HotItem::start)
                .window(Windows.tumbling(SLIDE))
                .aggregate("hottest", Leaders.by(HotItem::bids))
                .values()
                .flatMap((hottest, out) -> hottest.value().forEach(out::emit));
    }

    /** Finds the highest bids in each tumbling window. */
    static Stream<PlainBid> q7(Events events) {
        return events.timed()
                .bids()
                .keyBy("all", bid -> "all")
                .window(Windows.tumbling(SIZE))
                .aggregate("highest", Leaders.by(Bid::price))
                .values()
                .flatMap((highest, out) -> highest.value().forEach(bid -> out.emit(PlainBid.of(bid))));
    }

    /** Counts the bids in each session of a bidder. */
    static Stream<Session> q11(Events events) {
        return events.timed()
                .bids()
                .keyBy("bidder", Bid::bidder)
                .window(Windows.session(SIZE))
                .count("bids")
                .entries()
                .map(Session::of);
    }

    /** Counts each bidder's bids in tumbling windows of the time at which they arrive. */
    static Stream<ArrivalCount> q12(Events events) {
        return events.bids()
                .assignArrivalTime()
                .keyBy("bidder", Bid::bidder)
                .window(Windows.tumbling(SIZE))
                .count("bids")
                .entries()
                .map(count -> new ArrivalCount(
                        count.key(), count.value().value(), millis(count.value().start())));
    }

    static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
