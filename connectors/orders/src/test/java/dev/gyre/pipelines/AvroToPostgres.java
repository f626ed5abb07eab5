package dev.gyre.pipelines;

import dev.gyre.jdbc.JdbcSink;
import dev.gyre.kafka.KafkaSource;
import dev.gyre.registry.SchemaRegistry;
import dev.gyre.stream.Job;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Optional;
import javax.sql.DataSource;

/** The first pipeline of docs/guide/pipelines.md. */
final class AvroToPostgres {
    private AvroToPostgres() {}

    record Order(long id, String customer, BigDecimal amount, Instant placedAt, Optional<String> coupon) {}

    static Job job(String brokers, String registry, DataSource database) {
        var avro = SchemaRegistry.at(registry).avro(Order.class);
        var orders = KafkaSource.topics(brokers, "orders").values(avro::deserializer);
        var rows = JdbcSink.appends(database, "orders", "id", Order::id)
                .column("customer", Order::customer)
                .column("amount", Order::amount)
                .column("placed_at", Order::placedAt)
                .column("coupon", Order::coupon)
                .deadLetters("refused_orders");
        return Job.named(
                "load",
                flow -> flow.maxFailedShare(0.5).source("orders", orders).sink("rows", rows));
    }
}
