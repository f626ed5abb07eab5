package dev.gyre.bench.nexmark;

import java.time.LocalDate;
import java.util.concurrent.TimeUnit;

/** An event of the online auction. Times are milliseconds since 1970, and {@code extra} pads an event to its size. */
public sealed interface Event {
    /** Returns the time of the event. */
    long dateTime();

    /** Returns the day of the event in UTC. */
    default LocalDate day() {
        return LocalDate.ofEpochDay(TimeUnit.MILLISECONDS.toDays(dateTime()));
    }

    /** A person has registered. */
    record Person(
            long id,
            String name,
            String emailAddress,
            String creditCard,
            String city,
            String state,
            long dateTime,
            String extra)
            implements Event {}

    /** A seller has opened an auction. */
    record Auction(
            long id,
            String itemName,
            String description,
            long initialBid,
            long reserve,
            long dateTime,
            long expires,
            long seller,
            long category,
            String extra)
            implements Event {
        /** Returns whether a bid was made while this auction was open. */
        public boolean accepts(Bid bid) {
            return dateTime <= bid.dateTime() && bid.dateTime() <= expires;
        }
    }

    /** A person has made a bid, which may be too early or too late for its auction. */
    record Bid(long auction, long bidder, long price, String channel, String url, long dateTime, String extra)
            implements Event {}
}
