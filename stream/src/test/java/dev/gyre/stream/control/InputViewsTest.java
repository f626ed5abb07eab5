package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a coordinator compares the files that workers 1 and 2 find. */
class InputViewsTest extends Coordinating {
    private Duration interval = Duration.ofSeconds(1);

    @BeforeEach
    void start() {
        run();
    }

    private void see(int worker, List<String> present, String... skipped) {
        observe(
                worker,
                new Observation.InputSeen(1, "in", "n" + worker, present, List.of(skipped), true, interval.toNanos()));
    }

    @Test
    void fileBecomesAPartitionWhenAllWorkersSeeIt() {
        see(1, List.of("a", "b"));
        assertThat(state.isListed("in")).isFalse();

        see(2, List.of("a"));
        assertThat(state.knownPartitions("in")).containsExactly("a");
        assertThat(state.isClosed("in")).isFalse();

        see(2, List.of("a", "b"));
        assertThat(state.knownPartitions("in")).containsExactly("a", "b");
        assertThat(state.isClosed("in")).isTrue();
    }

    @Test
    void missingFileIsFinishedOnlyWhenNoWorkerSeesIt() {
        see(1, List.of("a"));
        see(2, List.of("a"));
        int owner = state.partitions().getFirst().owner();

        see(owner, List.of(), "a");
        assertThat(state.finishedPartitions()).isEmpty();

        see(3 - owner, List.of());
        assertThat(state.finishedPartitions()).containsExactly(new PartitionId("in", "a"));
    }

    @Test
    void lastingDisputeIsReportedAndThenSuspendsTheJob() {
        see(1, List.of("a"));
        see(2, List.of());

        waitSeconds(10, 1, 2);
        assertThat(notices).singleElement().asString().startsWith("source \"in\" finds a in n1, but not in n2");
        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);

        waitSeconds(90, 1, 2);
        assertThat(state.stoppedBy().map(JobProblem.INPUT_NOT_SHARED::problem).map(Object::toString))
                .contains(notices.getFirst());
    }

    @Test
    void workerThatListsRarelyIsWaitedFor() {
        interval = Duration.ofMinutes(5);
        see(1, List.of("a"));
        see(2, List.of());

        waitSeconds(300, 1, 2);

        assertThat(notices).isEmpty();
        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);
    }
}
