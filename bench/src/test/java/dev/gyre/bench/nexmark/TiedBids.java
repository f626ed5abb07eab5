package dev.gyre.bench.nexmark;

import dev.gyre.bench.Input;
import dev.gyre.bench.nexmark.Event.Bid;
import java.util.function.Consumer;

/** The events of a generator, in which bids have one of two prices. Rankings then need all their tie-breaks. */
record TiedBids(Generator generator) implements Input<Event> {
    @Override
    public long length() {
        return generator.length();
    }

    @Override
    public void read(long position, Consumer<? super Event> out) {
        generator.read(position, event -> out.accept(event instanceof Bid bid ? tied(bid) : event));
    }

    private static Bid tied(Bid bid) {
        long price = 100 + bid.price() % 2;
        return new Bid(bid.auction(), bid.bidder(), price, bid.channel(), bid.url(), bid.dateTime(), bid.extra());
    }
}
