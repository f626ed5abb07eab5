package dev.gyre.bench.bugs.shard;

import static dev.gyre.bench.bugs.support.Schedule.END;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. The key starts to move from shard0 to shard1 after a second. */
class ShardBugTest {
    private final Schedule<Msg> schedule =
            new Schedule<>(Msg.class, ShardApplication.APPLICATION).write(500, "router1", 1);

    @Test
    void bothShardsServeTheSlot() {
        schedule.hold(900, END, "shard1>balancer0")
                .write(1500, "router0", 2)
                .read(2300, "router1")
                .exposes(ShardBug.SOURCE_RESUMED_AFTER_TIMEOUT);
    }

    @Test
    void restartedSourceAcceptsAWrite() {
        schedule.hold(900, 1990, "balancer0>shard1")
                .restart(1200, "shard0")
                .write(1400, "router0", 2)
                .read(2700, "router0")
                .exposes(ShardBug.FREEZE_FORGOTTEN);
    }

    @Test
    void targetExecutesARetry() {
        schedule.cas(900, "router0", 1, 2)
                .hold(905, 1420, "shard0>router0")
                .read(2500, "router1")
                .exposes(ShardBug.NEW_ID_AFTER_MOVE);
    }

    @Test
    void executedWriteIsReportedAsFailed() {
        schedule.write(900, "router0", 2)
                .hold(905, 1420, "shard0>router0")
                .hold(900, 1990, "balancer0>shard1")
                .read(2500, "router1")
                .exposes(ShardBug.LAST_ERROR_REPORTED);
    }
}
