package dev.gyre.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeProblem;
import dev.gyre.core.Problem;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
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

    @Test
    void furtherGroupCountsForTheNodeOnlyWhileItIsAwaited() {
        health.addRaftGroup("main");
        var further = health.addRaftGroup("further");
        health.notReady(further.component(), new Problem("catching-up", "behind"));
        further.awaitFor(Duration.ofSeconds(5).toNanos());
        assertThat(health.notReadyReasons()).map(Finding::code).containsExactly("catching-up");

        advanceTo(5);
        assertThat(health.notReadyReasons()).isEmpty();
        assertThat(health.groupsNotReady()).containsOnlyKeys("further");
        assertThat(health.notReadyReasons("further").orElseThrow()).hasSize(1);
        assertThat(health.notReadyReasons("main").orElseThrow()).isEmpty();
    }

    @Test
    void haltedMachineMakesTheNodeUnreadyOnlyIfItServesNoOtherGroup() {
        var halt = new Problem("machine-halted", "halted");
        health.addRaftGroup("main").machineNotReady("machine", halt);
        health.addRaftGroup("_gyre-catalogue");
        var tenant = health.addRaftGroup("tenant");
        assertThat(health.notReadyReasons()).isEmpty();

        tenant.machineNotReady("machine", halt);
        assertThat(health.notReadyReasons()).map(Finding::problem).containsExactly(halt);
    }

    @Test
    void problemOfManyGroupsIsListedOnce() {
        var findings = IntStream.range(0, 102)
                .mapToObj(
                        i -> new Finding("g" + i, Severity.WARNING, new Problem(i < 100 ? "common" : "rare", "text")));

        var summary = Finding.summarize(findings.toList());

        assertThat(summary).map(Problem::code).containsExactly("common", "rare", "rare");
        assertThat(summary.getFirst().text()).contains("g0", "97");
    }
}
