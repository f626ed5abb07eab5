package dev.gyre.maelstrom.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.checker.Validity;
import dev.gyre.testsupport.Slow;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that simulation detects the mutants within a few seeds, and passes the correct nodes. {@link MutantBenchmark}
 * measures the number of seeds.
 */
@Slow
class MutantsTest {
    /** One and a half times the number of seeds that the hardest mutant needs. */
    private static final int SEEDS_MAX = 40;

    private static final int SEEDS_MIN = 10;

    static Stream<String> workloads() {
        return Hunt.mutants().stream().map(Mutant::workload).distinct();
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void mutantsAreFoundByTheirAnomalyAndTheRightNodeIsNotAccused(String workload) {
        int used = SEEDS_MIN;
        for (var mutant : Hunt.mutants()) {
            if (mutant.workload().equals(workload) && !mutant.isRare()) {
                var hunt = Hunt.of(mutant, 1, SEEDS_MAX);
                assertThat(hunt.seeds())
                        .as("seeds that it took to find %s; %s", mutant, hunt.sentence())
                        .isPresent();
                used = Math.max(used, hunt.seeds().orElse(SEEDS_MAX));
            }
        }
        for (long seed = 1; seed <= used; seed++) {
            var results = Bed.run(workload, Bed.right(workload), seed);
            assertThat(results.validity() == Validity.INVALID ? results.sentences() : List.of())
                    .as("right node of %s, seed %d", workload, seed)
                    .isEmpty();
        }
    }
}
