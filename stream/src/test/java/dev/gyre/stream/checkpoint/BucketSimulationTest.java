package dev.gyre.stream.checkpoint;

import dev.gyre.testsupport.Seeds;
import org.junit.jupiter.api.Test;

/** Tests snapshots in a bucket with seeds; see {@link BucketRun}. */
class BucketSimulationTest {
    private static final Seeds SEEDS = Seeds.of(2, 500);

    @Test
    void outputIsExactWhenClustersTakeOverFromEachOther() {
        SEEDS.forEachInParallel(BucketRun::takeovers);
    }

    @Test
    void outputIsExactWhenSnapshotsMove() {
        SEEDS.forEachInParallel(BucketRun::moves);
    }
}
