package dev.gyre.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeProblem;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HealthTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final Health health = new Health(nowNanos::get, Duration.ofSeconds(5));

    private void advanceTo(int seconds) {
        nowNanos.set(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void hungSyncFailsReadinessAndLaterLivenessWithoutAnyCallOfTheNode() {
        var disk = health.watchDisk("n0");
        disk.begin();

        advanceTo(4);
        assertThat(health.findings(Severity.WARNING)).isEmpty();
        advanceTo(5);
        assertThat(health.notReadyReasons()).map(Finding::code).containsExactly("disk-stalled");
        advanceTo(119);
        assertThat(health.findings(Severity.NOT_LIVE)).isEmpty();
        advanceTo(120);
        assertThat(health.findings(Severity.NOT_LIVE)).hasSize(1);
        assertThat(health.stalledNanos(Part.DISK)).isEqualTo(nowNanos.get());

        disk.end();
        assertThat(health.findings(Severity.WARNING)).isEmpty();
    }

    @Test
    void stuckMachineNeverFailsLivenessAndASlowSnapshotOnlyWarns() {
        var group = health.addGroup("g");
        group.watch(Part.APPLY, "g", seconds -> "stuck").begin();
        group.watch(Part.SNAPSHOT, "g", seconds -> "slow").begin();
        advanceTo(1000);

        assertThat(health.findings(Severity.NOT_LIVE)).isEmpty();
        assertThat(health.notReadyReasons())
                .map(Finding::qualified)
                .containsExactly(NodeProblem.APPLY_STALLED.problem("g: stuck"));
        assertThat(health.findings(Severity.WARNING)).hasSize(2);

        health.removeGroup("g", group);
        assertThat(health.findings(Severity.WARNING)).isEmpty();
    }

    @Test
    void partThatAlwaysHasWorkIsHealthyWhileItCompletesSome() {
        var watch = health.host().watch(Part.COMMIT, "g", seconds -> seconds + " s");
        for (int second = 0; second <= 60; second++) {
            advanceTo(second);
            watch.sample(true, second % 9 == 0);
            assertThat(health.notReadyReasons()).isEmpty();
        }
        advanceTo(64);
        assertThat(health.notReadyReasons())
                .map(Finding::problem)
                .containsExactly(NodeProblem.COMMIT_STALLED.problem("10 s"));
    }
}
