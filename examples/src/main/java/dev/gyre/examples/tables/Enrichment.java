package dev.gyre.examples.tables;

import dev.gyre.examples.Operands;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.Table;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;

/** Bills each order at the price that its item had at the time of the order. Run {@code maelstrom-bin/enrichment}. */
public final class Enrichment {
    record Price(long millis, String item, long cents) {}

    record Order(long millis, String item, int quantity) {}

    private Enrichment() {}

    static Job job(Source<Price> priceChanges, Source<Order> orders, Sink<Object> bills) {
        return Job.named("enrichment", flow -> {
            flow.types(Price.class, Order.class);
            Table<String, Price> prices = flow.source("price changes", priceChanges)
                    .assignMillis(Price::millis)
                    .inOrder()
                    .keyBy("item", Price::item)
                    .asTable("prices");
            flow.source("orders", orders)
                    .assignMillis(Order::millis)
                    .inOrder()
                    .keyBy("item", Order::item)
                    .leftJoin(
                            "billed",
                            prices,
                            (order, price) -> order.quantity() + " " + order.item() + ": "
                                    + price.map(each -> each.cents() * order.quantity() + " cents")
                                            .orElse("no price"))
                    .sink("bills", bills);
        });
    }

    /** Runs the job on sample data, and prints the bills. */
    public static void main(String[] args) throws InterruptedException {
        Operands.orExit(args, 0, 0, "usage: enrichment");
        var prices = Sources.of(new Price(0, "tea", 300), new Price(5_000, "tea", 350), new Price(6_000, "jam", 400));
        var orders = Sources.of(new Order(1_000, "tea", 2), new Order(2_000, "jam", 1), new Order(7_000, "tea", 2));
        try (var running = LocalJob.start(job(prices, orders, Sinks.stdout()), JobSettings.workers(2))) {
            running.awaitComplete();
        }
    }
}
