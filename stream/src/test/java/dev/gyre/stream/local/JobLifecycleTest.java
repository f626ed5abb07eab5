package dev.gyre.stream.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.exchange.Assignment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobLifecycleTest {
    /** The earlier run began without a snapshot, so there was nothing to check then. */
    @Test
    void generationOfAnEarlierRunDoesNotEndTheRestoreCheck() throws InterruptedException {
        var lifecycle = new JobLifecycle(1, true, (own, adopted) -> Optional.empty(), failure -> {});
        var leader = lifecycle.watcher(true);
        var assignment = Assignment.of(1, 2, List.of(0));
        leader.decided(1, new Decision.GenerationStarted(1, assignment, List.of(), List.of(), Optional.empty()));
        leader.began(JobPhase.RUNNING);
        leader.registered();

        long startNanos = System.nanoTime();
        lifecycle.awaitRestoreCheck();

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(RestoreCheck.MAX_WAIT);
    }
}
