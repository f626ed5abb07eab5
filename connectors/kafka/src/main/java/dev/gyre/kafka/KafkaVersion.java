package dev.gyre.kafka;

import dev.gyre.core.library.Library;
import java.util.Objects;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** The check that Kafka's client has what a source and an exactly-once sink call. An at-least-once sink needs nothing recent. */
final class KafkaVersion {
    private static final Library CLIENTS =
            new Library("kafka-clients", "4.1", "org.apache.kafka:kafka-clients", "4.4.0", "kafka.version");

    private KafkaVersion() {}

    /**
     * Looks for the newest method that the connector calls.
     *
     * @throws IllegalStateException if the client is too old; the message has the remedy
     */
    @SuppressWarnings("ReturnValueIgnored") // only the method's existence matters
    static void check() {
        try {
            KafkaConsumer.class.getMethod("close", CloseOptions.class);
        } catch (NoSuchMethodException | NoClassDefFoundError e) {
            var version = Library.versionBeside(
                    Objects.requireNonNull(KafkaVersion.class.getClassLoader()),
                    "org/apache/kafka/clients/consumer/KafkaConsumer.class",
                    "kafka/kafka-version.properties",
                    "version");
            throw CLIENTS.refusal(version.orElse("an older one"));
        }
    }
}
