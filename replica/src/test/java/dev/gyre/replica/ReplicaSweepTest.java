package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.SimulationFailure;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Runs an {@link OfficeRun} for many seeds, which {@code replica.seed} and {@code replica.seeds} choose. In each, a
 * retried command applies once, a watch has no gaps, fencing tokens only rise, and the lease never has two holders.
 */
class ReplicaSweepTest {
    private static final long FIRST_SEED = Long.getLong("replica.seed", 1);
    private static final int SEEDS = Integer.getInteger("replica.seeds", 300);

    /** Fewer seeds need not reach every situation. */
    private static final int REPRESENTATIVE_SEEDS = 100;

    private final Map<String, Integer> exercised = new ConcurrentHashMap<>();

    @Test
    void guaranteesHoldUnderAllFaultsAndChangesOfMembership() {
        var failures = LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                .parallel()
                .mapToObj(this::failure)
                .flatMap(Optional::stream)
                .toList();

        assertThat(failures.size())
                .withFailMessage(
                        () -> failures.size() + " of " + SEEDS + " seeds fail:\n" + String.join("\n", failures))
                .isZero();
        if (SEEDS >= REPRESENTATIVE_SEEDS) {
            assertThat(exercised)
                    .containsOnlyKeys(
                            "a client gives up",
                            "a retry is answered from its session",
                            "the leader changes",
                            "the lease changes hands",
                            "a checkpoint is restored")
                    .allSatisfy((situation, count) ->
                            assertThat(count).as(situation).isGreaterThan(SEEDS / 20));
        }
    }

    private Optional<String> failure(long seed) {
        try {
            new OfficeRun(seed).run().forEach(situation -> exercised.merge(situation, 1, Integer::sum));
            return Optional.empty();
        } catch (SimulationFailure failure) {
            if (SEEDS == 1) {
                throw failure;
            }
            return Optional.of("-Dreplica.seed=" + seed + " -Dreplica.seeds=1 replays: " + failure.getCause());
        }
    }
}
