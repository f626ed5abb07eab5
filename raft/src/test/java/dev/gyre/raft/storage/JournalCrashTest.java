package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.testsupport.FaultMix;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * After a power failure at any point, logs that share a journal recover at least everything that was reported as
 * durable.
 */
class JournalCrashTest {
    private static final Seeds SEEDS = Seeds.of(2, 20);

    private static List<LogModel> models() {
        return Stream.generate(LogModel::new).limit(3).toList();
    }

    private static Simulation<LogNode.Msg, Runnable> simulation(List<LogModel> models) {
        return Simulation.<LogNode.Msg, Runnable>of(LogNode.Msg.class, node -> new JournalNode(node, models))
                .nodes(1)
                .chaos(Duration.ofSeconds(10))
                .settle(Duration.ofSeconds(2));
    }

    private static long run(long seed) {
        var models = models();
        simulation(models)
                .nemesis("kill", "slow-disk", "failed-sync", "full-disk")
                .run(seed, run -> {});
        return models.stream().mapToLong(LogModel::vouched).sum();
    }

    @Test
    @Sweep
    void logsRecoverEverythingUpToTheLastReportedSync() {
        var durable = new AtomicLong();
        SEEDS.forEach(seed -> durable.addAndGet(run(seed)));
        if (SEEDS.count() >= 15) {
            assertThat(durable.get()).isGreaterThan(SEEDS.count() * 300L);
        }
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void logsRecoverUnderTheNemesis() {
        SEEDS.forEach(seed ->
                simulation(models()).nemesis(FaultMix.UNSYNCED_DATA.names()).run(seed, run -> {}));
    }
}
