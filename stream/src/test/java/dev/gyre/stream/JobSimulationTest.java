package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.FaultKind;
import dev.gyre.testsupport.Seeds;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

/** Tests a complete job in simulation; see {@link JobRun}. */
class JobSimulationTest {
    private static void sweep(JobRun.Kind kind, Seeds seeds) {
        seeds.forEachInParallel(seed -> assertThat(JobRun.firstFailure(kind, seed, 1)).isEmpty());
    }

    @Test
    void outputIsExactWithoutFaults() {
        var none = EnumSet.noneOf(FaultKind.class);
        var seeds = Seeds.of(1, 5);
        sweep(JobRun.Kind.DIRECT.with(none), seeds);
        sweep(JobRun.Kind.LINKED.with(none), seeds);
        sweep(JobRun.Kind.IN_PIECES.with(none), seeds);
    }

    @Test
    void outputIsExactThroughCrashes() {
        sweep(JobRun.Kind.DIRECT, Seeds.of(2, 10_000));
    }

    @Test
    void outputIsExactOverLinksUnderAllFaults() {
        sweep(JobRun.Kind.LINKED, Seeds.of(4, 10_000));
    }

    @Test
    void outputIsExactWhenFramesAreSplit() {
        sweep(JobRun.Kind.IN_PIECES, Seeds.of(1, 10_000));
    }

    @Test
    void outputIsExactWithSnapshotsThroughRaft() {
        var seeds = Seeds.of(1, 10_000);
        sweep(JobRun.Kind.DIRECT.onRaft(), seeds);
        sweep(JobRun.Kind.LINKED.onRaft(), seeds);
    }
}
