package dev.gyre.bench.nexmark.queries;

import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.formats.Csv;
import dev.gyre.stream.Stream;
import dev.gyre.stream.io.FileSink;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The queries that look at one bid at a time. */
public final class Selections {
    /** The folders of q10, as a pattern of dates. */
    public static final String FOLDERS = "'dt='yyyy-MM-dd/'hm='HH-mm";

    private static final BigDecimal EUROS_PER_DOLLAR = new BigDecimal("0.908");

    private Selections() {}

    /** Passes the bids through. */
    static Stream<PlainBid> q0(Events events) {
        return events.bids().map(PlainBid::of);
    }

    /** Converts the prices to euros. */
    static Stream<EuroBid> q1(Events events) {
        return events.bids().map(EuroBid::of);
    }

    /** Selects the bids for a few auctions. */
    static Stream<Offer> q2(Events events) {
        return events.bids().filter(bid -> bid.auction() % 123 == 0).map(Offer::of);
    }

    /** Logs the bids to files, exactly once, in a folder for each minute of event time. */
    static void q10(Events events, Path files) {
        var log = FileSink.of(files, Csv.of(PlainBid.class).withoutHeader()).foldersByDate(FOLDERS, ZoneOffset.UTC);
        events.timed().bids().map(PlainBid::of).sink("log", log);
    }

    /** Describes the bids in a range of prices. */
    static Stream<LargeBid> q14(Events events) {
        return events.bids().filterMap(LargeBid::of);
    }

    /** Adds the ID of its channel to each bid that has one. */
    static Stream<ChannelBid> q21(Events events) {
        return events.bids().filterMap(ChannelBid::of);
    }

    /** Splits each bid's URL into its directories. */
    static Stream<Directories> q22(Events events) {
        return events.bids().map(Directories::of);
    }

    private static BigDecimal inEuros(long dollars) {
        return EUROS_PER_DOLLAR.multiply(BigDecimal.valueOf(dollars));
    }

    /** A row of q0, q7 and q10. */
    public record PlainBid(long auction, long bidder, long price, long dateTime, String extra) {
        /** Returns the row for a bid. */
        public static PlainBid of(Bid bid) {
            return new PlainBid(bid.auction(), bid.bidder(), bid.price(), bid.dateTime(), bid.extra());
        }
    }

    /** A row of q1. */
    public record EuroBid(long auction, long bidder, BigDecimal euros, long dateTime, String extra) {
        /** Returns the row for a bid. */
        public static EuroBid of(Bid bid) {
            return new EuroBid(bid.auction(), bid.bidder(), inEuros(bid.price()), bid.dateTime(), bid.extra());
        }
    }

    /** A row of q2. */
    public record Offer(long auction, long price) {
        /** Returns the row for a bid. */
        public static Offer of(Bid bid) {
            return new Offer(bid.auction(), bid.price());
        }
    }

    /** A row of q14. */
    public record LargeBid(
            long auction, long bidder, BigDecimal euros, String timeOfDay, long dateTime, String extra, long countOfC) {
        private static final BigDecimal LOWER_BOUND = BigDecimal.valueOf(1_000_000);
        private static final BigDecimal UPPER_BOUND = BigDecimal.valueOf(50_000_000);

        /** Returns the row for a bid whose price is between the bounds. */
        public static Optional<LargeBid> of(Bid bid) {
            var euros = inEuros(bid.price());
            if (euros.compareTo(LOWER_BOUND) <= 0 || euros.compareTo(UPPER_BOUND) >= 0) {
                return Optional.empty();
            }
            long hour = TimeUnit.MILLISECONDS.toHours(bid.dateTime()) % 24;
            var timeOfDay = hour >= 8 && hour <= 18 ? "dayTime" : hour <= 6 || hour >= 20 ? "nightTime" : "otherTime";
            long count = bid.extra().chars().filter(letter -> letter == 'c').count();
            return Optional.of(
                    new LargeBid(bid.auction(), bid.bidder(), euros, timeOfDay, bid.dateTime(), bid.extra(), count));
        }
    }

    /** A row of q21. */
    public record ChannelBid(long auction, long bidder, long price, String channel, String channelId) {
        private static final Map<String, String> KNOWN_IDS =
                Map.of("apple", "0", "google", "1", "facebook", "2", "baidu", "3");
        private static final Pattern PARAMETER = Pattern.compile("(?:&|^)channel_id=([^&]*)");

        /** Returns the row for a bid whose channel is well known, or whose URL has the channel's ID. */
        public static Optional<ChannelBid> of(Bid bid) {
            return Optional.ofNullable(KNOWN_IDS.get(bid.channel().toLowerCase(Locale.ROOT)))
                    .or(() -> idIn(bid.url()))
                    .map(id -> new ChannelBid(bid.auction(), bid.bidder(), bid.price(), bid.channel(), id));
        }

        private static Optional<String> idIn(String url) {
            var matcher = PARAMETER.matcher(url);
            return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
        }
    }

    /** A row of q22. */
    public record Directories(
            long auction, long bidder, long price, String channel, String first, String second, String third) {
        /** Returns the row for a bid. */
        public static Directories of(Bid bid) {
            var parts = bid.url().split("/", -1);
            return new Directories(
                    bid.auction(), bid.bidder(), bid.price(), bid.channel(), parts[3], parts[4], parts[5]);
        }
    }
}
