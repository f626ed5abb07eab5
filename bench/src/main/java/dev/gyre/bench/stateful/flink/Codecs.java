package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.nexmark.Event.Auction;
import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.Event.Person;
import dev.gyre.bench.nexmark.queries.Joins.NewSeller;
import dev.gyre.bench.nexmark.queries.Leaders;
import dev.gyre.bench.nexmark.queries.Rankings.BidderAuction;
import dev.gyre.bench.nexmark.queries.Sales.Average;
import dev.gyre.bench.nexmark.queries.Statistics.Activity;
import dev.gyre.bench.nexmark.queries.Statistics.AuctionDay;
import dev.gyre.bench.nexmark.queries.Statistics.ChannelDay;
import dev.gyre.bench.nexmark.queries.Statistics.Counts;
import dev.gyre.bench.nexmark.queries.Statistics.Prices;
import dev.gyre.bench.nexmark.queries.Windowing.HotItem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/** The serializers of Nexmark's records, keys and state. */
final class Codecs {
    /** The numbers of a record that an operator behind an exchange needs. */
    record Pair(long key, long value) {}

    /** The fields of a bid that the reports need. */
    record BriefBid(long auction, long bidder, long price, long dateTime, String channel) {}

    /** The fields of a sale that q6 needs. */
    record BriefSale(long seller, long auction, long price) {}

    static final Codec<LocalDate> DAY = new Codec<>(
            LocalDate.class, (day, out) -> out.writeLong(day.toEpochDay()), in -> LocalDate.ofEpochDay(in.readLong()));

    static final Codec<Person> PERSON = new Codec<>(
            Person.class,
            (person, out) -> {
                out.writeLong(person.id());
                writeTexts(
                        out, person.name(), person.emailAddress(), person.creditCard(), person.city(), person.state());
                out.writeLong(person.dateTime());
                writeText(person.extra(), out);
            },
            in -> new Person(
                    in.readLong(),
                    readText(in),
                    readText(in),
                    readText(in),
                    readText(in),
                    readText(in),
                    in.readLong(),
                    readText(in)));

    static final Codec<Auction> AUCTION = new Codec<>(
            Auction.class,
            (auction, out) -> {
                out.writeLong(auction.id());
                writeTexts(out, auction.itemName(), auction.description());
                writeLongs(out, auction.initialBid(), auction.reserve(), auction.dateTime(), auction.expires());
                writeLongs(out, auction.seller(), auction.category());
                writeText(auction.extra(), out);
            },
            in -> new Auction(
                    in.readLong(),
                    readText(in),
                    readText(in),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    readText(in)));

    static final Codec<Bid> BID = new Codec<>(
            Bid.class,
            (bid, out) -> {
                writeLongs(out, bid.auction(), bid.bidder(), bid.price());
                writeTexts(out, bid.channel(), bid.url());
                out.writeLong(bid.dateTime());
                writeText(bid.extra(), out);
            },
            in -> new Bid(
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    readText(in),
                    readText(in),
                    in.readLong(),
                    readText(in)));

    static final Codec<Pair> PAIR = new Codec<>(
            Pair.class,
            (pair, out) -> writeLongs(out, pair.key(), pair.value()),
            in -> new Pair(in.readLong(), in.readLong()));

    static final Codec<BriefBid> BRIEF_BID = new Codec<>(
            BriefBid.class,
            (bid, out) -> {
                writeLongs(out, bid.auction(), bid.bidder(), bid.price(), bid.dateTime());
                writeText(bid.channel(), out);
            },
            in -> new BriefBid(in.readLong(), in.readLong(), in.readLong(), in.readLong(), readText(in)));

    static final Codec<BriefSale> BRIEF_SALE = new Codec<>(
            BriefSale.class,
            (sale, out) -> writeLongs(out, sale.seller(), sale.auction(), sale.price()),
            in -> new BriefSale(in.readLong(), in.readLong(), in.readLong()));

    static final Codec<HotItem> HOT_ITEM = new Codec<>(
            HotItem.class,
            (item, out) -> writeLongs(out, item.start(), item.auction(), item.bids()),
            in -> new HotItem(in.readLong(), in.readLong(), in.readLong()));

    static final Codec<NewSeller> NEW_SELLER = new Codec<>(
            NewSeller.class,
            (seller, out) -> {
                out.writeLong(seller.id());
                writeText(seller.name(), out);
                out.writeLong(seller.start());
            },
            in -> new NewSeller(in.readLong(), readText(in), in.readLong()));

    static final Codec<BidderAuction> BIDDER_AUCTION = new Codec<>(
            BidderAuction.class,
            (key, out) -> writeLongs(out, key.bidder(), key.auction()),
            in -> new BidderAuction(in.readLong(), in.readLong()));

    static final Codec<AuctionDay> AUCTION_DAY = new Codec<>(
            AuctionDay.class,
            (key, out) -> writeLongs(out, key.auction(), key.day().toEpochDay()),
            in -> new AuctionDay(in.readLong(), DAY.deserialize(in)));

    static final Codec<ChannelDay> CHANNEL_DAY = new Codec<>(
            ChannelDay.class,
            (key, out) -> {
                writeText(key.channel(), out);
                DAY.serialize(key.day(), out);
            },
            in -> new ChannelDay(readText(in), DAY.deserialize(in)));

    static final Codec<Average> AVERAGE = new Codec<>(
            Average.class,
            (average, out) -> writeLongs(out, average.sum(), average.count()),
            in -> new Average(in.readLong(), in.readLong()));

    static final Codec<Activity> ACTIVITY = new Codec<>(
            Activity.class,
            (activity, out) -> {
                out.writeLong(activity.latest());
                writeCounts(activity.bids(), out);
                writeCounts(activity.bidders(), out);
                writeCounts(activity.auctions(), out);
            },
            in -> new Activity(in.readLong(), readCounts(in), readCounts(in), readCounts(in)));

    static final Codec<Prices> PRICES = new Codec<>(
            Prices.class,
            (prices, out) -> {
                writeCounts(prices.bids(), out);
                writeLongs(out, prices.min(), prices.max(), prices.sum());
            },
            in -> new Prices(readCounts(in), in.readLong(), in.readLong(), in.readLong()));

    private Codecs() {}

    /** Returns the codec of lists that are not modified. */
    static <T> Codec<List<T>> list(TypeSerializer<T> elements) {
        return new Codec<>(List.class, (list, out) -> writeList(list, elements, out), in -> readList(elements, in));
    }

    static <T> Codec<Leaders<T>> leaders(Codec<T> rows) {
        return new Codec<>(
                Leaders.class,
                (leaders, out) -> {
                    out.writeLong(leaders.score());
                    writeList(leaders.rows(), rows, out);
                },
                in -> new Leaders<>(in.readLong(), readList(rows, in)));
    }

    private static <T> void writeList(List<T> list, TypeSerializer<T> elements, DataOutputView out) throws IOException {
        out.writeInt(list.size());
        for (var element : list) {
            elements.serialize(element, out);
        }
    }

    private static <T> List<T> readList(TypeSerializer<T> elements, DataInputView in) throws IOException {
        var list = new ArrayList<T>();
        for (int left = in.readInt(); left > 0; left--) {
            list.add(elements.deserialize(in));
        }
        return list;
    }

    private static void writeCounts(Counts counts, DataOutputView out) throws IOException {
        writeLongs(out, counts.all(), counts.low(), counts.medium(), counts.high());
    }

    private static Counts readCounts(DataInputView in) throws IOException {
        return new Counts(in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }

    static void writeLongs(DataOutputView out, long... values) throws IOException {
        for (long value : values) {
            out.writeLong(value);
        }
    }

    static void writeTexts(DataOutputView out, String... texts) throws IOException {
        for (var text : texts) {
            writeText(text, out);
        }
    }

    /** Copies a string in bulk, whereas Flink's own serializer writes one character at a time. */
    private static void writeText(String text, DataOutputView out) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static String readText(DataInputView in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
