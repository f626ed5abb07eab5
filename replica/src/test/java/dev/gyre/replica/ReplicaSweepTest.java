package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.FaultMix;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/**
 * Runs an {@link OfficeRun} for many seeds. In each, a command applies once and in its client's order, a watch has no gaps,
 * indexes and fencing tokens only rise, at most one leader's task runs,
 * a restore yields the state of its backup, and every group serves again.
 */
class ReplicaSweepTest {
    private static final Seeds SEEDS = Seeds.of(20, 500).pinned(134, 1442, 6513, 8620, 9775);

    /** Fewer seeds need not reach every situation. */
    private static final int REPRESENTATIVE_SEEDS = 500;

    private final Map<String, Integer> exercised = new ConcurrentHashMap<>();

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void guaranteesHoldUnderAllFaultsAndChangesOfMembership() {
        SEEDS.forEachInParallel(
                seed -> new OfficeRun(seed).run().forEach(situation -> exercised.merge(situation, 1, Integer::sum)));

        if (SEEDS.count() >= REPRESENTATIVE_SEEDS) {
            assertThat(exercised)
                    .containsOnlyKeys(
                            "a client gives up",
                            "a retry is answered from its session",
                            "the leader changes",
                            "a leader's task is ended by its deadline",
                            "the lease changes hands",
                            "a checkpoint is installed",
                            "a node has several groups",
                            "a backup is restored during the faults",
                            "a restore ends a watch",
                            "a command that throws is refused",
                            "a command that hangs is refused",
                            "an operator refuses a command")
                    .allSatisfy((situation, count) ->
                            assertThat(count).as(situation).isGreaterThan(SEEDS.count() / 100));
        }
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void guaranteesHoldUnderTheNemesis() {
        Seeds.of(4, 100)
                .pinned(987759252)
                .forEachInParallel(seed -> new OfficeRun(seed, Optional.of(FaultMix.of(seed))).run());
    }
}
