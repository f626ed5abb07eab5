package dev.gyre.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.operator.api.GyreJob;
import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.plan.Observation.Advice;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.metrics.SnapshotMetrics;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AutoscalersTest {
    private final Autoscalers autoscalers = new Autoscalers();
    private int targetPercent = 70;

    private Optional<Integer> advise(int replicas, int workers, int maxReplicas) {
        var job = new KubernetesSerialization()
                .unmarshal("metadata: {uid: a}\nspec: {replicas: " + replicas + "}", GyreJob.class);
        var metrics = new JobMetrics(
                "job",
                JobPhase.RUNNING,
                workers,
                128,
                1,
                0,
                0,
                new SnapshotMetrics(0, 0, Optional.empty(), Optional.empty(), 0),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty());
        return autoscalers
                .observe(job, new JobSpec.Autoscaling(1, maxReplicas, targetPercent, 60, 30, 300, 300), metrics, 0)
                .map(Advice::replicas);
    }

    @Test
    void aRestartedOperatorDoesNotUndoTheScalingThatItHadBegun() {
        assertThat(advise(6, 3, 8)).isEmpty();
        assertThat(advise(6, 6, 8)).hasValue(6);
    }

    @Test
    void newBoundsApplyAtOnce() {
        assertThat(advise(6, 6, 8)).hasValue(6);
        assertThat(advise(6, 6, 4)).hasValue(4);
    }

    @Test
    void highestTargetOfTheSchemaIsAccepted() {
        targetPercent = 95;
        assertThat(advise(6, 6, 8)).hasValue(6);
    }
}
