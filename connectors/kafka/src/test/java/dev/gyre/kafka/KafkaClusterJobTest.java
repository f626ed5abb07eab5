package dev.gyre.kafka;

import static dev.gyre.kafka.TestTopic.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the connector in a cluster of nodes. {@link KafkaSoakTest} does so with a cluster of brokers. */
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
@Slow
class KafkaClusterJobTest {
    @Test
    void securedJobCopiesEachRecordOnceThroughTheLossOfANode(@TempDir Path folder) {
        var in = TestTopic.create("in", 3);
        var out = TestTopic.create("out", 1);
        var login = TestUser.of(in).grantCopy(in, out).login();
        var servers = TestBroker.shared().securedServers();
        var written = new ArrayList<String>();
        try (var cluster = new TestCluster(
                folder,
                Duration.ofMillis(100),
                Duration.ofSeconds(2),
                () -> TestCluster.copy(
                        KafkaSource.topics(servers, in.name())
                                .values(StringDeserializer::new)
                                .properties(login),
                        KafkaSink.values(servers, out.name(), StringSerializer::new)
                                .properties(login)))) {
            for (var phase : List.of("before ", "after ")) {
                for (int partition = 0; partition < in.partitions(); partition++) {
                    var values = numbered(phase + partition + " ", 20);
                    in.write(partition, values);
                    written.addAll(List.of(values));
                }
                if (phase.equals("after ")) {
                    cluster.killOne();
                }
                Eventually.holds(() -> out.values().containsAll(written));
            }
            var status = cluster.awaitStatus(latest -> latest.generation() > 1);
            Eventually.passes(() -> assertThat(out.sinkGroups())
                    .as("the groups after %s", status)
                    .hasSize(2));
        }
        assertThat(out.settledValues()).containsExactlyInAnyOrderElementsOf(written);
    }
}
