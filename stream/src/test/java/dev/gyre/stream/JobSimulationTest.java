package dev.gyre.stream;

import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests a complete job in simulation; see {@link JobRun}. */
class JobSimulationTest {
    private static final Logger log = LoggerFactory.getLogger(JobSimulationTest.class);

    private static void sweep(JobRun.Kind kind, Seeds seeds) {
        var counts = new ConcurrentSkipListMap<String, Long>();
        seeds.forEachInParallel(seed -> JobRun.run(kind, seed, counts));
        log.info("{}", counts);
    }

    @Test
    @Sweep
    @Slow
    void outputIsExactWithoutFaults() {
        var none = List.<String>of();
        var seeds = Seeds.of(1, 5);
        sweep(JobRun.Kind.DIRECT.with(none), seeds);
        sweep(JobRun.Kind.LINKED.with(none), seeds);
        sweep(JobRun.Kind.IN_PIECES.with(none), seeds);
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void outputIsExactThroughCrashes() {
        sweep(JobRun.Kind.DIRECT, Seeds.of(2, 40));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void outputIsExactOverLinksUnderAllFaults() {
        sweep(JobRun.Kind.LINKED, Seeds.of(4, 40).pinned(6776));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void outputIsExactThroughPowerLossesAndFaultsAtTheLeader() {
        sweep(
                JobRun.Kind.LINKED.onRaft().with(List.of("all", "power", "lost-writes", "leader")),
                Seeds.of(1, 40).pinned(279));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void outputIsExactWhenFramesAreSplit() {
        sweep(JobRun.Kind.IN_PIECES, Seeds.of(1, 40));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void outputIsExactWithSnapshotsThroughRaft() {
        sweep(JobRun.Kind.DIRECT.onRaft(), Seeds.of(1, 40).pinned(2095));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void outputIsExactWithSnapshotsThroughRaftUnderAllFaults() {
        sweep(JobRun.Kind.LINKED.onRaft(), Seeds.of(1, 40).pinned(5847));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void outputIsExactUnderTheNemesis() {
        Seeds.of(1, 20).forEachInParallel(seed -> JobRun.checkUnderNemesis(JobRun.Kind.IN_PIECES, seed));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void outputIsExactWithSnapshotsThroughRaftUnderTheNemesis() {
        Seeds.of(1, 20).forEachInParallel(seed -> JobRun.checkUnderNemesis(JobRun.Kind.IN_PIECES.onRaft(), seed));
    }
}
