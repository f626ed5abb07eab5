package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests a cluster whose nodes come and go; see {@link ElasticRun}. */
class ElasticSimulationTest {
    private static final Logger log = LoggerFactory.getLogger(ElasticSimulationTest.class);

    /** The number of seeds from which every procedure of the operator must have occurred. */
    private static final int SEEDS_FOR_COVERAGE = 100;

    private static Map<String, Long> sweep(List<String> faults, Seeds seeds) {
        var counts = new ConcurrentSkipListMap<String, Long>();
        seeds.forEachInParallel(seed -> ElasticRun.run(seed, faults, counts));
        log.info("{}", counts);
        return counts;
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void outputIsExactWhileNodesComeAndGoAmidAllFaults() {
        var seeds = Seeds.of(3, 100);
        var counts = sweep(List.of("all"), seeds);
        if (seeds.count() >= SEEDS_FOR_COVERAGE) {
            assertThat(counts)
                    .containsKeys(
                            "joins", "removals", "drains", "upgraded nodes", "accepted programs", "refused programs");
        }
    }

    /**
     * In seed 30, a node catches up from a Raft snapshot that contains a proposal which it has forwarded. Unless it learns
     * of that before the proposal times out, the job's snapshot stalls for longer than a drain waits.
     */
    @Test
    @Sweep
    @EveryCommit
    void nodesComeAndGoWithoutARecovery() {
        sweep(List.of(), Seeds.of(1, 10).pinned(30));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void outputIsExactWhileNodesComeAndGoUnderTheNemesis() {
        Seeds.of(2, 20).forEachInParallel(ElasticRun::runUnderNemesis);
    }
}
