package dev.gyre.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.examples.released.Archive;
import dev.gyre.jdbc.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A job resumes from the positions and the uncommitted output that a release's connectors put into a snapshot. The
 * release had read a, b and c. Here the inputs have X, Y and Z in their place, so a source that loses its position
 * shows in the output, and a, b and c can only come from the snapshot.
 */
@Timeout(240)
class ConnectorStoredTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /** One test for both engines, because starting the servers takes most of its time. */
    @ParameterizedTest
    @MethodSource("dev.gyre.examples.released.Archive#releases")
    void jobResumesLocallyAndOnFlinkWithEachRecordOnce(
            Path release, @TempDir Path snapshots, @TempDir Path savepoint, @TempDir Path topics) throws Exception {
        try (PostgresServer database = OrdersTest.database();
                var broker = broker(release, topics)) {
            var local = new RelayJob(RelayJob.LOCAL, broker.servers(), database.url(), true);
            local.create(broker, "X", "Y", "Z", "d", "e");
            try (var running = local.start(Archive.unpack(release.resolve(MakeConnectorRelease.LOCAL), snapshots))) {
                assertOutput(local);
                assertThat(running.failure()).isEmpty();
            }

            var onFlink = new RelayJob(RelayJob.FLINK, broker.servers(), database.url(), true);
            onFlink.create(broker, "X", "Y", "Z", "d", "e");
            Archive.unpack(release.resolve(MakeConnectorRelease.FLINK), savepoint);
            var flink = RelayJob.flink();
            try {
                onFlink.start(
                        flink,
                        SavepointRestoreSettings.forPath(savepoint.toUri().toString()));
                assertOutput(onFlink);
            } finally {
                flink.closeAsync().join();
            }
        }
    }

    /** Starts a broker with the empty input topics, which are those of the release if its positions have topic ids. */
    private static Broker broker(Path release, Path folder) throws IOException, InterruptedException {
        var archive = release.resolve(MakeConnectorRelease.BROKER);
        if (Files.exists(archive)) {
            return new Broker(Archive.unpack(archive, folder));
        }
        var broker = new Broker(folder);
        RelayJob.createInputTopics(broker);
        return broker;
    }

    private static void assertOutput(RelayJob job) throws SQLException {
        var letters = new ArrayList<String>();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                job.brokers(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(job.name() + "_out", 0)));
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> letters.add(record.value()));
                return letters.containsAll(List.of("d", "e"))
                        && rows(job).stream().anyMatch(text -> text.endsWith("e"));
            });
        }
        assertThat(letters)
                .as("the topic of the %s job", job.name())
                .containsExactlyInAnyOrder("a", "b", "c", "d", "e");
        assertThat(rows(job))
                .as("the table of the %s job", job.name())
                .containsExactly("a", "ab", "abc", "abcd", "abcde");
    }

    private static List<String> rows(RelayJob job) throws SQLException {
        var rows = new ArrayList<String>();
        try (var connection = RevenueJob.database(job.jdbc()).getConnection();
                var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT text FROM " + job.name() + "_out ORDER BY length(text)")) {
            while (row.next()) {
                rows.add(row.getString(1));
            }
        }
        return rows;
    }
}
