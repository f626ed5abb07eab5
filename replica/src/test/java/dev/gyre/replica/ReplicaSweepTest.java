package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Seeds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/**
 * Runs an {@link OfficeRun} for many seeds. In each, a
 * retried command applies once, a watch has no gaps, fencing tokens only rise, and the lease never has two holders.
 */
class ReplicaSweepTest {
    private static final Seeds SEEDS = Seeds.of(20, 10_000);

    /** Fewer seeds need not reach every situation. */
    private static final int REPRESENTATIVE_SEEDS = 100;

    private final Map<String, Integer> exercised = new ConcurrentHashMap<>();

    @Test
    void guaranteesHoldUnderAllFaultsAndChangesOfMembership() {
        SEEDS.forEachInParallel(
                seed -> new OfficeRun(seed).run().forEach(situation -> exercised.merge(situation, 1, Integer::sum)));

        if (SEEDS.count() >= REPRESENTATIVE_SEEDS) {
            assertThat(exercised)
                    .containsOnlyKeys(
                            "a client gives up",
                            "a retry is answered from its session",
                            "the leader changes",
                            "the lease changes hands",
                            "a checkpoint is restored")
                    .allSatisfy((situation, count) ->
                            assertThat(count).as(situation).isGreaterThan(SEEDS.count() / 20));
        }
    }
}
