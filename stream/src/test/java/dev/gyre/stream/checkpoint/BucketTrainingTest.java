package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.host.NetworkHost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class BucketTrainingTest {
    @Test
    void trainingRunReadsTheInputAndLeavesNoTrace() {
        var world = new BucketWorld(1);
        world.feed(30);
        System.setProperty(NetworkHost.TRAINING_PROPERTY, "requests.jsonl");
        try {
            BucketCluster.run(world.jobIn("a"), 1, List.of(), Duration.ofSeconds(4), Duration.ZERO, cluster -> {});
        } finally {
            System.clearProperty(NetworkHost.TRAINING_PROPERTY);
        }
        assertThat(world.reported).isEqualTo(30);
        assertThat(world.acknowledged).isZero();
        assertThat(world.committed()).isZero();
        assertThat(world.pointer("a")).isEmpty();
    }
}
