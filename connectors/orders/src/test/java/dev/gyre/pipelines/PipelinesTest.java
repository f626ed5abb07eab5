package dev.gyre.pipelines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.jdbc.testing.PostgresServer;
import dev.gyre.orders.Broker;
import dev.gyre.registry.SchemaRegistry;
import dev.gyre.s3.S3Buckets;
import dev.gyre.stream.api.TransientFailure;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.testsupport.ChildProcess;
import dev.gyre.testsupport.DuckDb;
import dev.gyre.testsupport.MinioServer;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.RegistryServer;
import dev.gyre.testsupport.Slow;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * Runs the pipelines of docs/guide/pipelines.md together, against real servers. The second one reads the table that the first one
 * writes. Orders arrive throughout, while the process is killed, the jobs are rescaled, and each server is restarted.
 */
@Slow
@Needs({Program.POSTGRES, Program.APICURIO, Program.MINIO, Program.DUCKDB})
@Timeout(900)
class PipelinesTest {
    private static final int ORDERS_PER_STEP = 500;
    private static final Instant FIRST_TIME = Instant.parse("2026-03-01T23:50:00Z");

    @TempDir
    Path folder;

    private int sent;

    @Test
    void outputIsExactThroughKillsARescaleAndRestartsOfTheServers() throws Exception {
        try (var registry = new RegistryServer(folder);
                var postgres = PostgresServer.start();
                var minio = new MinioServer(folder);
                var broker = new Broker()) {
            broker.create("orders", 3);
            broker.create("order-changes", 2);
            run(
                    postgres,
                    "CREATE TABLE orders (id BIGINT, customer TEXT, amount NUMERIC(12, 2), placed_at TIMESTAMPTZ, coupon TEXT, PRIMARY KEY (id));"
                            + " ALTER TABLE orders REPLICA IDENTITY FULL; INSERT INTO orders VALUES (-1, 'loaded', 1, now(), NULL)");
            var url = registry.awaitUrl();
            var schemas = SchemaRegistry.at(url);
            var credentials = Map.of("AWS_ACCESS_KEY_ID", MinioServer.KEY, "AWS_SECRET_ACCESS_KEY", MinioServer.SECRET);
            try (var jobs = ChildProcess.java(
                            folder.resolve("jobs.log"),
                            credentials,
                            Pipelines.class,
                            folder.toString(),
                            broker.servers(),
                            url,
                            postgres.url(),
                            minio.url("lake"));
                    var producer = new KafkaProducer<>(
                            Map.<String, Object>of("bootstrap.servers", broker.servers()),
                            new LongSerializer(),
                            schemas.avro(AvroToPostgres.Order.class).valueSerializer());
                    var changes = new TopicTable(broker.servers(), schemas)) {
                Callable<Boolean> hasCaughtUp = () -> changes.poll().rows.size() == sent + 1;
                send(producer);
                jobs.await("the first orders", hasCaughtUp);

                send(producer);
                jobs.send("rescale");
                jobs.await("the rescale", () -> jobs.log().contains("rescale is done"));
                send(producer);
                jobs.await("orders in the table", () -> count(postgres) == sent + 1);
                jobs.restart(); // their changes are on their way to Kafka

                send(producer);
                jobs.await("orders after a kill", () -> count(postgres) == sent + 1);
                postgres.kill();
                minio.kill();
                send(producer);
                broker.restart();
                postgres.restart();
                minio.restart();
                jobs.await("orders after the restarts", hasCaughtUp);

                run(
                        postgres,
                        "UPDATE orders SET amount = amount + 1 WHERE id % 10 = 0; DELETE FROM orders WHERE id % 10 = 1");
                send(producer);
                jobs.restart();
                int updated = (sent - ORDERS_PER_STEP) / 10;
                jobs.await(
                        "all changes",
                        () -> changes.poll().rows.size() == sent + 1 - updated
                                && count(postgres) == sent + 1 - updated);
                jobs.await("a snapshot of all orders", () -> changes.poll().records >= sent + 1 + 2 * updated);
                jobs.send("suspend");
                jobs.await("the suspension", () -> jobs.log().contains("suspend is done"));

                assertThat(changes.poll().records)
                        .as("one record for each change")
                        .isEqualTo(sent + 1 + 2 * updated);
                assertThat(changes.rows.values().stream()
                                .map(order -> order.id() + " " + order.customer() + " " + order.amount()))
                        .containsExactlyElementsOf(
                                run(postgres, "SELECT concat_ws(' ', id, customer, amount) FROM orders ORDER BY id"));
                assertThat(run(postgres, "SELECT count(*) FROM refused_orders"))
                        .as("repeated rows")
                        .containsExactly("0");
                assertThat(archive(minio))
                        .isEqualTo(IntStream.range(0, sent)
                                .mapToObj(PipelinesTest::order)
                                .map(order -> String.join(
                                        "|",
                                        "" + order.id(),
                                        order.customer(),
                                        order.amount().toString(),
                                        "" + order.placedAt().toEpochMilli(),
                                        order.placedAt().toString().substring(0, 10)))
                                .toList());
            }
        }
    }

    private static AvroToPostgres.Order order(int id) {
        return new AvroToPostgres.Order(
                id,
                "customer " + id % 17,
                BigDecimal.valueOf(id, 2),
                FIRST_TIME.plusSeconds(id),
                Optional.of("x").filter(coupon -> id % 3 == 0));
    }

    private void send(KafkaProducer<Long, AvroToPostgres.Order> producer) throws Exception {
        var receipts = IntStream.range(sent, sent + ORDERS_PER_STEP)
                .mapToObj(id -> producer.send(new ProducerRecord<>("orders", (long) id, order(id))))
                .toList();
        for (var receipt : receipts) {
            receipt.get();
        }
        sent += ORDERS_PER_STEP;
    }

    /** Runs statements, and returns the first column of their result. */
    private static List<String> run(PostgresServer postgres, String sql) throws SQLException {
        var values = new ArrayList<String>();
        try (var connection = DriverManager.getConnection(postgres.url());
                var statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                for (var rows = statement.getResultSet(); rows.next(); ) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    private static int count(PostgresServer postgres) throws SQLException {
        return Integer.parseInt(run(postgres, "SELECT count(*) FROM orders").getFirst());
    }

    /** Downloads the bucket, and returns the rows that DuckDB finds in its Parquet files. */
    private List<String> archive(MinioServer minio) throws Exception {
        var copy = folder.resolve("lake");
        var keys = StaticCredentialsProvider.create(AwsBasicCredentials.create(MinioServer.KEY, MinioServer.SECRET));
        try (var buckets = S3Buckets.configuring(client -> client.credentialsProvider(keys))) {
            var bucket = SnapshotLocation.of(minio.url("lake")).using(buckets).open();
            for (var object : bucket.entries("", true)) {
                var file = copy.resolve(object.name());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.write(file, bucket.get(object.name()).orElseThrow().bytes());
            }
        }
        return DuckDb.run(
                "SELECT id, customer, amount, epoch_ms(placedAt), day FROM '" + copy + "/**/*.parquet' ORDER BY id");
    }

    /** The table that the committed records of the topic of changes form. */
    private static final class TopicTable implements AutoCloseable {
        final Map<Long, PostgresToKafka.Order> rows = new TreeMap<>();
        int records;

        private final KafkaConsumer<Long, PostgresToKafka.Order> consumer;

        TopicTable(String brokers, SchemaRegistry schemas) {
            consumer = new KafkaConsumer<>(
                    Map.<String, Object>of(
                            "bootstrap.servers",
                            brokers,
                            "isolation.level",
                            "read_committed",
                            "auto.offset.reset",
                            "earliest",
                            "max.poll.records",
                            100_000),
                    schemas.avro(Long.class).deserializer(),
                    schemas.avro(PostgresToKafka.Order.class).deserializer());
            consumer.assign(List.of(new TopicPartition("order-changes", 0), new TopicPartition("order-changes", 1)));
        }

        TopicTable poll() {
            try {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    records++;
                    rows.compute(record.key(), (id, before) -> record.value());
                }
            } catch (RecordDeserializationException e) {
                if (!TransientFailure.isIn(e)) {
                    throw e;
                } // otherwise the schema is on its way
            }
            return this;
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
