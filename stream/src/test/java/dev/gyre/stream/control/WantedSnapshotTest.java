package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the snapshots that workers ask for on behalf of their sinks. */
class WantedSnapshotTest extends Coordinating {
    private void want(long generation, long snapshot, boolean isUrgent) {
        var wish = new Observation.SnapshotWanted(generation, snapshot, isUrgent);
        var output = coordinator.observe(1, wish, Duration.ofSeconds(nowSeconds).toNanos());
        output.propose().ifPresent(entry -> {
            state.apply(entry);
            step(new ControlInput.ProposalEnded(ControlInput.ProposalOutcome.COMMITTED));
        });
    }

    @Test
    void urgentWishBeginsOneSnapshotHoweverOftenItArrives() {
        run();
        want(1, 1, true);
        assertThat(state.operation()).isPresent();
        taken(1, 1, 2);
        want(1, 1, true);
        waitSeconds(10, 1, 2);
        assertThat(state.nextSnapshot()).isEqualTo(2);
    }

    @Test
    void wishOfAnotherGenerationIsIgnored() {
        run();
        want(7, 1, true);
        assertThat(state.operation()).isEmpty();
    }

    @Test
    void urgentWishWaitsForTheRetryDelayAfterAFailedSnapshot() {
        run();
        want(1, 1, true);
        report(2, new Report.SnapshotFailed(1, 1, "disk full"));
        want(1, 2, true);
        assertThat(state.operation()).isEmpty();
        waitSeconds(1, 1, 2);
        assertThat(state.operation()).isPresent();
    }
}
