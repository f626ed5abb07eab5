package dev.gyre.bench.stateful.engine;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.stateful.engine.Meter.Mark;
import dev.gyre.bench.stateful.tables.SalesJob;
import dev.gyre.bench.stateful.tables.Shop;
import dev.gyre.bench.stateful.tables.ShopEvent.Market;
import dev.gyre.bench.stateful.tables.ShopEvent.MarketTotals;
import dev.gyre.bench.stateful.tables.ShopEvent.Move;
import dev.gyre.bench.stateful.tables.ShopEvent.Order;
import dev.gyre.bench.stateful.tables.ShopEvent.Sale;
import dev.gyre.bench.stateful.tables.ShopEvent.Totals;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The computation of {@link SalesJob} as a loop over hash maps. It provides the correct result, and a lower limit for
 * the cost: it has one thread, gets its input in the order of time, and takes no snapshots.
 */
public record PlainLoop(Shop input) implements ChildJvm.Task {
    /** Reports the {@link Meter.Span} of a run that follows a warm-up. */
    @Override
    public void run(Consumer<Serializable> results) {
        compute();
        System.gc();
        compute();
        results.accept(Meter.between(Mark.STARTED, Mark.COMPLETE));
    }

    /** Returns the digest of the final table. */
    public Digest compute() {
        Meter.reset();
        Meter.reach(Mark.STARTED);
        var regions = new HashMap<String, String>();
        var lastVersions = new HashMap<String, Sale>();
        var totals = new HashMap<Market, Totals>();
        for (long index = 0; index < input.events(); index++) {
            switch (input.event(index)) {
                case Move move -> regions.put(move.account(), move.region());
                case Order order -> {
                    var sale = order.in(Objects.requireNonNull(regions.get(order.account())));
                    var replaced = lastVersions.put(order.id(), sale);
                    if (replaced != null) {
                        totals.computeIfPresent(
                                replaced.market(), (market, sums) -> sums.orders() == 1 ? null : sums.minus(replaced));
                    }
                    totals.compute(sale.market(), (market, sums) -> (sums == null ? Totals.NONE : sums).plus(sale));
                }
            }
        }
        var tally = Meter.newTally();
        totals.forEach((market, sums) -> tally.add(new MarketTotals(market, sums)));
        Meter.reach(Mark.COMPLETE);
        return Meter.digest();
    }
}
