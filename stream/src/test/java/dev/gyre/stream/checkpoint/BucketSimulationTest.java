package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.SeedSweep;
import org.junit.jupiter.api.Test;

/** Tests snapshots in a bucket with seeds; see {@link BucketRun}. */
class BucketSimulationTest {
    private static final long SEED = Long.getLong("bucket.seed", 1);
    private static final int SEEDS = Integer.getInteger("bucket.seeds", 6);

    private static final String REPLAY = "mvn test -pl stream -am -Dtest=BucketSimulationTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dbucket.seed=SEED -Dbucket.seeds=1";

    @Test
    void outputIsExactWhenClustersTakeOverFromEachOther() {
        assertThat(SeedSweep.firstFailure(SEED, SEEDS, BucketRun::takeovers))
                .as(REPLAY)
                .isEmpty();
    }

    @Test
    void outputIsExactWhenSnapshotsMove() {
        assertThat(SeedSweep.firstFailure(SEED, SEEDS, BucketRun::moves))
                .as(REPLAY)
                .isEmpty();
    }
}
