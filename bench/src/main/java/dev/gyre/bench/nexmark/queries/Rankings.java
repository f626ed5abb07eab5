package dev.gyre.bench.nexmark.queries;

import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The queries that keep the first bids of each group in some order. Their results are tables that keep changing. */
public final class Rankings {
    /** Orders bids so that the greatest is the highest one, and of equally high ones the earliest. */
    public static final Comparator<Bid> BY_MERIT = Comparator.comparingLong(Bid::price)
            .thenComparing(Comparator.comparingLong(Bid::dateTime)
                    .thenComparing(Bid::extra)
                    .reversed());

    /** Orders bids so that the greatest is the latest one. */
    public static final Comparator<Bid> BY_TIME = Comparator.comparingLong(Bid::dateTime)
            .thenComparingLong(Bid::price)
            .thenComparing(Bid::extra);

    /** The number of bids per auction that q19 keeps. */
    public static final int TOP = 10;

    /** The key of q18. */
    public record BidderAuction(long bidder, long auction) {
        /** Returns the key of a bid. */
        public static BidderAuction of(Bid bid) {
            return new BidderAuction(bid.bidder(), bid.auction());
        }
    }

    /** A row of q19. The highest bid has rank 1. */
    public record RankedBid(Bid bid, int rank) {}

    private Rankings() {}

    /** Keeps each bidder's last bid for each auction. */
    static Stream<Change<Bid>> q18(Events events) {
        return events.timed()
                .bids()
                .keyBy("bidder and auction", BidderAuction::of)
                .byTime(BY_TIME)
                .asTable("last bid")
                .changes()
                .values();
    }

    /** Keeps the ten highest bids of each auction. */
    static Stream<Change<RankedBid>> q19(Events events) {
        return events.bids()
                .keyBy("auction", Bid::auction)
                .aggregate("highest bids", Aggregate.top(TOP, BY_MERIT))
                .changes()
                .values()
                .flatMap((top, out) -> changedRanks(top.before().orElse(List.of()), top.row(), out::emit));
    }

    /** Passes on a change for each rank that another bid has taken. */
    public static void changedRanks(List<Bid> before, List<Bid> after, Consumer<Change<RankedBid>> out) {
        for (int rank = 1; rank <= after.size(); rank++) {
            Change.between(at(rank, before), at(rank, after)).ifPresent(out);
        }
    }

    private static Optional<RankedBid> at(int rank, List<Bid> bids) {
        return rank <= bids.size() ? Optional.of(new RankedBid(bids.get(rank - 1), rank)) : Optional.empty();
    }
}
