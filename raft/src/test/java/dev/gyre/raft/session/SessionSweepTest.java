package dev.gyre.raft.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Sessions behave like their model, survive a restore at any point, and apply no request twice. */
class SessionSweepTest {
    private static final Seeds SEEDS = Seeds.of(30, 300);

    @Test
    @Sweep
    void modelAndRestoredSessionsAgreeAndEachOutcomeIsCommon() {
        var seen = new TreeMap<String, Integer>();
        SEEDS.forEach(seed ->
                SessionSweep.outcomes(seed).forEach((outcome, count) -> seen.merge(outcome, count, Integer::sum)));
        if (SEEDS.count() >= 300) {
            assertThat(seen.keySet()).containsExactly("Applied", "Expired", "Forgotten", "Full", "Repeated");
            assertThat(seen.values()).allMatch(count -> count > 10 * SEEDS.count(), seen.toString());
        }
    }
}
