package dev.gyre.pipelines;

import dev.gyre.formats.Decimal;
import dev.gyre.kafka.KafkaSink;
import dev.gyre.postgres.PostgresSource;
import dev.gyre.registry.SchemaRegistry;
import dev.gyre.stream.Job;
import java.math.BigDecimal;

/** The second pipeline of docs/guide/pipelines.md. */
final class PostgresToKafka {
    private PostgresToKafka() {}

    record Order(
            long id,
            String customer,
            @Decimal(precision = 12, scale = 2) BigDecimal amount) {}

    static Job job(String database, String brokers, String registry) {
        var changes = PostgresSource.changes(database, "orders", Order.class, "orders_to_kafka")
                .truncations();
        var schemas = SchemaRegistry.at(registry);
        var topic = KafkaSink.changes(
                brokers,
                "order-changes",
                schemas.avro(Long.class)::keySerializer,
                schemas.avro(Order.class)::valueSerializer);
        return Job.named(
                "capture",
                flow -> flow.types(Order.class)
                        .source("orders", changes)
                        .keyBy("id", change -> change.row().id())
                        .entries()
                        .sink("topic", topic));
    }
}
