package dev.gyre.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a source whose broker is restored from a backup, which keeps the topic's id and sets its leader epoch back. */
@Timeout(240)
@Slow
class RestoredBrokerTest {
    private static final String TOPIC = "orders";

    private final TestBroker.Ports ports = TestBroker.Ports.free();
    private final String servers = TestBroker.LOOPBACK + ":" + ports.plain();
    private final Map<String, Object> client = Map.of("bootstrap.servers", servers);
    private @Nullable KafkaRaftServer broker;

    @Test
    void runningJobFailsInsteadOfWaiting(@TempDir Path folder)
            throws IOException, InterruptedException, ExecutionException {
        var disk = folder.resolve("disk");
        var backup = folder.resolve("backup");
        TestBroker.format(disk, 1, Uuid.randomUuid().toString());
        restartOn(disk);
        try (var admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
        }
        write("kept");
        stop();
        copy(disk, backup);
        restartOn(disk);
        restartOn(disk); // each start begins a new leader epoch, so the backup's will be behind
        write("lost");

        var source = KafkaSource.topics(servers, TOPIC)
                .values(StringDeserializer::new)
                .property("metadata.recovery.strategy", "none"); // by default, the outage alone resets the consumer
        try (var job = CollectingJob.start(source)) {
            job.awaitExactly("kept", "lost");
            restartOn(backup);
            write("in its place");

            assertThat(job.awaitFailure()).hasMessageContainingAll("orders-0", "at offset 2", "ifGone");
        }
    }

    private void restartOn(Path disk) {
        stop();
        broker = new KafkaRaftServer(
                new KafkaConfig(TestBroker.properties(disk, 1, List.of(ports)), false), Time.SYSTEM);
        broker.startup();
    }

    @AfterEach
    void stop() {
        if (broker != null) {
            broker.shutdown();
            broker.awaitShutdown();
            broker = null;
        }
    }

    private void write(String value) throws InterruptedException, ExecutionException {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, value)).get();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
