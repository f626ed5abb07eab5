package dev.gyre.stream.worker;

import dev.gyre.testsupport.Divided;
import dev.gyre.testsupport.Seeds;
import org.junit.jupiter.api.Test;

/** Tests the migration of key groups under arbitrary orders of events; see {@link RescaleRun}. */
class RescaleTest {
    private static final Seeds SEEDS = Seeds.of(40, 20_000);

    @Test
    @Divided
    void totalsOrderAndTimeSurviveAnyRescale() {
        SEEDS.forEachInParallel(RescaleRun::check);
    }
}
