package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.core.Reasons;
import dev.gyre.raft.proposal.ProposalRouter;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Runs services with Raft groups under all faults, with an oracle that checks every event. */
class RaftServiceSimulationTest {
    private static final Seeds SEEDS = Seeds.of(6, 300).pinned(944, 1347);

    /** How often each event must occur per run, on average, for the sweep to be meaningful. */
    private static final Map<String, Double> EXPECTED = Map.ofEntries(
            Map.entry("committed", 100.0),
            Map.entry("reads", 80.0),
            Map.entry("role LEADER", 3.0),
            Map.entry("lives", 5.0),
            Map.entry("forwarded in last lives", 50.0),
            Map.entry("restored at a start or by a new node", 2.0),
            Map.entry("restored from a leader", 2.0),
            Map.entry("restored from a stream", 1.5),
            Map.entry("snapshots streamed", 4.0),
            Map.entry("snapshots taken in last lives", 10.0),
            Map.entry("change Ok", 0.3),
            Map.entry("transfer Ok", 0.3),
            Map.entry("failed: " + ProposalRouter.SUPERSEDED, 0.5),
            Map.entry("failed: " + ProposalRouter.NO_LEADER, 5.0),
            Map.entry("failed: " + Reasons.HANDING_OVER, 1.0),
            Map.entry("unknown: " + ProposalRouter.UNCONFIRMED, 10.0),
            Map.entry("unknown: " + ProposalRouter.SKIPPED, 0.1));

    @Test
    @Sweep(weight = Sweep.DEEP)
    void allHostsReceiveTheSameEntriesAndServeAgainOnceFaultsEnd() {
        TreeMap<String, Long> counts = new TreeMap<>();
        SEEDS.forEach(seed -> new ServiceRun(seed).runAndCount(counts));
        if (SEEDS.count() >= 100) {
            EXPECTED.forEach((what, share) -> assertThat(counts.entrySet().stream()
                            .filter(count -> count.getKey().startsWith(what))
                            .mapToLong(Map.Entry::getValue)
                            .sum())
                    .as(what)
                    .isGreaterThan((long) (share * SEEDS.count())));
        }
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    void guaranteesHoldThroughPowerLossesAndFaultsAtTheLeader() {
        Seeds.of(3, 100)
                .pinned(521)
                .forEachInParallel(seed -> new ServiceRun(seed, ServiceRun.Variant.EXTRA_FAULTS).run());
    }

    @Test
    @Sweep
    void sameSeedTakesTheSameSteps() {
        Seeds.of(1, 10)
                .forEach(seed -> assertThat(new ServiceRun(seed).run().hash())
                        .isEqualTo(new ServiceRun(seed).run().hash()));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void guaranteesHoldUnderTheNemesis() {
        Seeds.of(4, 100).forEachInParallel(seed -> new ServiceRun(seed, ServiceRun.Variant.NEMESIS).run());
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void readsFromLeasesAreCurrentUnderTheNemesis() {
        Seeds.of(2, 50).forEachInParallel(seed -> new ServiceRun(seed, ServiceRun.Variant.LEASES).run());
    }
}
