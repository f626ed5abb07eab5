package dev.gyre.operator.plan;

import static dev.gyre.operator.plan.Statuses.AVAILABLE;
import static dev.gyre.operator.plan.Statuses.DEGRADED;
import static dev.gyre.operator.plan.Statuses.READY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.operator.api.JobStatus;
import dev.gyre.stream.api.OperatorProblem;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusesTest {
    private static final Instant LATER = Instant.parse("2026-01-01T00:00:00Z");

    private final World world = new World(3);
    private final Statuses later = new Statuses(2, LATER);

    private static String state(JobStatus status, String type) {
        var condition = status.condition(type).orElseThrow();
        return condition.getStatus() + " " + condition.getReason();
    }

    @Test
    void aJobThatScalesIsAvailableButNotReadyAndOnlyChangedConditionsGetANewTime() {
        var status = later.during(world.observe(), new Step.ScalePods(3, 5), "");
        assertThat(state(status, READY)).isEqualTo("False ScalingUp");
        assertThat(state(status, AVAILABLE)).isEqualTo("True Running");
        assertThat(status.conditions())
                .filteredOn(condition -> condition.getLastTransitionTime().equals(LATER.toString()))
                .containsExactly(status.condition(READY).orElseThrow());
        assertThat(status.settledGeneration()).isEqualTo(1);
    }

    @Test
    void aJobWithoutALeaderIsUnavailableAndKeepsItsLastSnapshot() {
        world.isPartitioned = true;
        world.reconcile();
        assertThat(state(world.status, AVAILABLE)).isEqualTo("False Unknown");
        assertThat(world.status.workers()).isZero();
        assertThat(world.status.snapshot()).isEqualTo(world.job.snapshot);
    }

    @Test
    void aFailureStaysUntilItsStepSucceedsOrIsNoLongerNeeded() {
        var step = new Step.Rescale(4);
        world.status = later.failed(later.during(world.observe(), step, ""), "timeout");
        assertThat(state(world.status, DEGRADED)).isEqualTo("True StepFailed");
        assertThat(later.during(world.observe(), step, "")).isEqualTo(world.status);

        assertThat(state(later.succeeded(world.status), DEGRADED)).startsWith("False");
        assertThat(state(later.during(world.observe(), new Step.Wait("Any", ""), ""), DEGRADED))
                .startsWith("False");
    }

    @Test
    void aJobThatCannotBeObservedIsNotSaidToBeAvailable() {
        var status = later.unobserved(world.status, "the pod template is invalid");

        assertThat(status.phase()).isEqualTo("Unknown");
        assertThat(state(status, AVAILABLE)).isEqualTo("Unknown StepFailed");
    }

    @Test
    void aSpecThatCannotBeAppliedEndsReadinessWithAMessageThatFitsAnEvent() {
        var status = later.failed(world.status, "x".repeat(5_000));
        assertThat(state(status, READY)).isEqualTo("False StepFailed");
        assertThat(status.condition(DEGRADED).orElseThrow().getMessage()).hasSize(1024);
    }

    @Test
    void jobThatCommitsNothingIsNeitherReadyNorHealthy() {
        world.now = world.now.plus(JobModel.STALL).plusSeconds(1);
        world.reconcile();
        assertThat(world.condition(READY)).isEqualTo("False NotCommitting");
        assertThat(world.condition(DEGRADED)).isEqualTo("True NotCommitting");
    }

    @Test
    void suspendedJobIsNotReadyUntilItsSinksHaveCommitted() {
        world.suspend = true;
        world.job.findings = List.of(OperatorProblem.SINK_COMMIT_PENDING.problem("any text"));
        world.run();
        assertThat(world.condition(READY)).isEqualTo("False NotCommitting");
        assertThat(world.status.notices()).containsExactly("any text [sink-commit-pending]");

        world.job.findings = List.of();
        world.reconcile();
        assertThat(world.condition(READY)).isEqualTo("True Suspended");
    }
}
