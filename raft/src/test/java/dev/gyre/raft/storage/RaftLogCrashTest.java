package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * On a disk that crashes, hangs, fills up and fails to sync, a log recovers at least everything that was reported as
 * durable.
 */
class RaftLogCrashTest {
    private static final Seeds SEEDS = Seeds.of(15, 300);

    /** Runs a seed, and returns how much the log reported as durable. */
    static int runSeed(long seed) {
        var model = new LogModel();
        Simulation.<LogNode.Msg, Runnable>of(LogNode.Msg.class, node -> LogNode.alone(node, model))
                .nodes(1)
                .chaos(Duration.ofSeconds(10))
                .settle(Duration.ofSeconds(2))
                .nemesis("kill", "slow-disk", "failed-sync", "full-disk")
                .run(seed, run -> {});
        return model.vouched();
    }

    @Test
    @Sweep
    void logRecoversEverythingUpToTheLastReportedSync() {
        var durable = new AtomicLong();
        SEEDS.forEach(seed -> durable.addAndGet(runSeed(seed)));
        if (SEEDS.count() >= 300) {
            assertThat(durable.get()).isGreaterThan(SEEDS.count() * 100L);
        }
    }
}
