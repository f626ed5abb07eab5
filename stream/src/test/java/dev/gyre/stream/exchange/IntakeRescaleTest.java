package dev.gyre.stream.exchange;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import org.junit.jupiter.api.Test;

/** Tests an intake whose rescales follow each other at once; see {@link IntakeRescaleRun}. */
class IntakeRescaleTest {
    @Test
    @Sweep
    void recordsWaitForTheirStateAndMarkerThroughConsecutiveRescales() {
        Seeds.of(200, 2_000).forEach(IntakeRescaleRun::check);
    }
}
