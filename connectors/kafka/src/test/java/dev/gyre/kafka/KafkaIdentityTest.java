package dev.gyre.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Tests which settings identify a source or a sink in a snapshot. No broker is contacted. */
class KafkaIdentityTest {
    private static KafkaSink<String> sink(String servers, String topic) {
        return KafkaSink.values(servers, topic, StringSerializer::new);
    }

    @Test
    void sourceMayChangeItsBrokersAndGainTopics() {
        var changed = KafkaSource.topics("localhost:2", "orders", "returns")
                .group("totals")
                .property("ssl.key.password", "secret");

        assertThat(changed.snapshotIdentity())
                .containsEntry("connector", "kafka")
                .isEqualTo(KafkaSource.topics("localhost:1", "orders").snapshotIdentity());
    }

    @Test
    void sinkMayChangeItsBrokersTopicAndPrefix() {
        var changed = sink("localhost:2", "trial").prefix("trial").property("ssl.key.password", "secret");

        assertThat(changed.snapshotIdentity())
                .containsEntry("connector", "kafka")
                .isEqualTo(sink("localhost:1", "totals").snapshotIdentity());
    }
}
