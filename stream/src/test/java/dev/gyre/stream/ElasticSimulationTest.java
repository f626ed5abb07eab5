package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.FaultKind;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests a cluster whose nodes come and go; see {@link ElasticRun}. */
class ElasticSimulationTest {
    private static final Logger log = LoggerFactory.getLogger(ElasticSimulationTest.class);
    private static final long SEED = Long.getLong("elastic.seed", 1);
    private static final int SEEDS = Integer.getInteger("elastic.seeds", 100);

    private static Map<String, Long> sweep(Set<FaultKind> faults, int seeds, String test) {
        var counts = new ConcurrentSkipListMap<String, Long>();
        var failure = SeedSweep.firstFailure(SEED, seeds, seed -> ElasticRun.run(seed, faults, counts));
        log.info("{}", counts);
        assertThat(failure)
                .as("mvn test -pl stream -am -Dtest='ElasticSimulationTest#" + test
                        + "' -Dsurefire.failIfNoSpecifiedTests=false -Delastic.seed=SEED -Delastic.seeds=1")
                .isEmpty();
        return counts;
    }

    @Test
    void outputIsExactWhileNodesComeAndGoAmidAllFaults() {
        var counts = sweep(FaultKind.USUAL, SEEDS, "outputIsExactWhileNodesComeAndGoAmidAllFaults");
        if (SEEDS >= 100) {
            assertThat(counts)
                    .containsKeys(
                            "joins", "removals", "drains", "upgraded nodes", "accepted programs", "refused programs");
        }
    }

    @Test
    void nodesComeAndGoWithoutARecovery() {
        sweep(Set.of(), Math.ceilDiv(SEEDS, 20), "nodesComeAndGoWithoutARecovery");
    }
}
