package dev.gyre.bench.stateful.tables;

import dev.gyre.bench.stateful.tables.ShopEvent.MarketTotals;
import dev.gyre.bench.stateful.tables.ShopEvent.Move;
import dev.gyre.bench.stateful.tables.ShopEvent.Order;
import dev.gyre.bench.stateful.tables.ShopEvent.Sale;
import dev.gyre.bench.stateful.tables.ShopEvent.Totals;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import java.time.Duration;

/**
 * The job on tables, written for Gyre. It joins each version of an order with the region that its account had at that
 * time, keeps the last version of each order, and sums these by region and product.
 */
public final class SalesJob {
    /** The interval over which the changes of a market are combined, if they are. It has 100,000 events. */
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    private SalesJob() {}

    /**
     * Returns the job. Its results are the changes of a table of {@link MarketTotals}.
     *
     * @param isCombined whether a market changes once in each {@link #INTERVAL}, and not with each order
     */
    public static Job of(Source<ShopEvent> source, Sink<Object> results, boolean isCombined) {
        return Job.named("tables", flow -> {
            flow.types(Move.class, Order.class, Sale.class, Totals.class, MarketTotals.class);
            var events = flow.source("events", source)
                    .assignMillis(ShopEvent::time)
                    .maxOutOfOrderness(Shop.OUT_OF_ORDERNESS);
            var accounts = events.filter(event -> event instanceof Move)
                    .map(event -> (Move) event)
                    .keyBy("moved account", Move::account)
                    .asTable("accounts");
            var markets = events.filter(event -> event instanceof Order)
                    .map(event -> (Order) event)
                    .keyBy("ordering account", Order::account)
                    .join("sales", accounts, (order, account) -> order.in(account.region()))
                    .values()
                    .keyBy("order", Sale::order)
                    .asTable("last versions")
                    .groupBy("market", Sale::market);
            var totals = isCombined
                    ? markets.every(INTERVAL).fold("totals", Totals.NONE, Totals::plus, Totals::minus, Totals::merge)
                    : markets.fold("totals", Totals.NONE, Totals::plus, Totals::minus);
            totals.mapWithKey(MarketTotals::new).changes().sink("results", results);
        });
    }
}
