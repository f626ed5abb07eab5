package dev.gyre.bench.nexmark.queries;

import dev.gyre.bench.nexmark.Event;
import dev.gyre.bench.nexmark.Event.Auction;
import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.Event.Person;
import dev.gyre.bench.nexmark.Generator;
import dev.gyre.stream.Stream;

/** The input of a query, from which it selects the kinds of events that it needs. */
record Events(Stream<Event> all) {
    /** Returns the events with timestamps and watermarks. */
    Events timed() {
        return new Events(all.assignMillis(Event::dateTime).maxOutOfOrderness(Generator.OUT_OF_ORDERNESS));
    }

    Stream<Person> persons() {
        return all.filter(event -> event instanceof Person).map(event -> (Person) event);
    }

    Stream<Auction> auctions() {
        return all.filter(event -> event instanceof Auction).map(event -> (Auction) event);
    }

    Stream<Bid> bids() {
        return all.filter(event -> event instanceof Bid).map(event -> (Bid) event);
    }
}
