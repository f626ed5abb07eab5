package dev.gyre.bench.capture;

import io.debezium.embedded.Connect;
import io.debezium.engine.DebeziumEngine;
import java.io.StringReader;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.connect.data.Struct;

/**
 * Debezium's side of {@link CaptureBench}, with the arguments of {@link GyreCapture}. It takes batches of Kafka Connect's records, so
 * nothing is converted to JSON, and has larger batches and a shorter polling interval than by default.
 */
final class DebeziumCapture {
    private DebeziumCapture() {}

    public static void main(String[] arguments) throws Exception {
        var server = URI.create(arguments[0].substring("jdbc:".length()));
        var settings = new Properties();
        settings.load(new StringReader("""
name=bench
connector.class=io.debezium.connector.postgresql.PostgresConnector
plugin.name=pgoutput
slot.name=bench
topic.prefix=bench
table.include.list=public.orders
database.dbname=postgres
database.user=gyre
database.password=
offset.storage=org.apache.kafka.connect.storage.FileOffsetBackingStore
offset.flush.interval.ms=1000
max.batch.size=8192
max.queue.size=32768
poll.interval.ms=5
tombstones.on.delete=false
extended.headers.enabled=false
"""));
        settings.setProperty("database.hostname", server.getHost());
        settings.setProperty("database.port", String.valueOf(server.getPort()));
        settings.setProperty(
                "offset.storage.file.filename",
                Files.createDirectories(Path.of(arguments[1]))
                        .resolve("offsets")
                        .toString());
        var tally = new Tally(Long.parseLong(arguments[2]));
        try (var engine = DebeziumEngine.create(Connect.class)
                .using(settings)
                .notifying((events, committer) -> {
                    for (var event : events) {
                        var row = ((Struct) event.value().value()).getStruct("after");
                        tally.add(row.getInt64("id"), row.getString("customer"), (BigDecimal) row.get("amount"));
                    }
                    if (!events.isEmpty()) {
                        committer.markProcessed(events.getLast()); // its offset covers the others
                    }
                    committer.markBatchFinished();
                })
                .build()) {
            Thread.ofPlatform().daemon().start(engine);
            tally.report();
            Thread.sleep(Duration.ofSeconds(3)); // so that it stores the end of its load, and begins to stream
        }
        System.exit(0);
    }
}
