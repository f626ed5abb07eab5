package dev.gyre.raft.administered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.AdminFault;
import dev.gyre.core.simulation.AdminPlan;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.FaultMix;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Grows, shrinks, replaces and wipes the members of a replicated store amid all other faults. If a single seed is
 * replayed, its failure is shrunk.
 */
class AdministrationSweepTest {
    private static final Seeds SEEDS = Seeds.of(8, 200);

    /** Fewer seeds need not exercise everything. */
    private static final int REPRESENTATIVE_SEEDS = 100;

    private static final List<String> PROCEDURES = List.of(
            "add, started first",
            "add, started late",
            "rejoin, started first",
            "rejoin, started late",
            "replace",
            "remove, stopped BEFORE",
            "remove, stopped AFTER",
            "remove, stopped NEVER",
            "wipe a founder",
            "wipe a joined node",
            "wipe a founder in an outage",
            "wipe a joined node in an outage",
            "mistaken removal");

    private final SortedMap<String, Integer> exercised = new TreeMap<>();

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void noAcknowledgedWriteIsLostAndEveryMemberRecovers() {
        SEEDS.forEach(seed -> {
            var simulation = StoreSweep.simulation(seed);
            if (SEEDS.isReplay()) {
                simulation.test(StoreSweep::play);
                return;
            }
            simulation.run(seed, run -> {
                var founders = run.nodeIds();
                StoreSweep.play(run);
                run.check(() -> count(founders, run.administered()));
            });
        });
        if (SEEDS.count() >= REPRESENTATIVE_SEEDS) {
            assertThat(exercised)
                    .containsOnlyKeys(PROCEDURES)
                    .allSatisfy((procedure, count) ->
                            assertThat(count).as(procedure).isGreaterThanOrEqualTo(SEEDS.count() / 20));
        }
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void guaranteesHoldThroughPowerLossesAndFaultsAtTheLeader() {
        Seeds.of(2, 20)
                .forEachInParallel(seed -> StoreSweep.simulation(seed)
                        .nemesis("all", "flipped-bit", "power", "lost-writes", "leader")
                        .run(seed, StoreSweep::play));
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void guaranteesHoldUnderTheNemesis() {
        Seeds.of(3, 40)
                .forEachInParallel(seed -> StoreSweep.simulation(seed)
                        .nemesis(FaultMix.of(seed).names())
                        .run(seed, StoreSweep::play));
    }

    private void count(List<String> founders, List<AdminPlan.Step> steps) {
        var known = new HashSet<>(founders);
        var joined = new HashSet<String>();
        for (var step : steps) {
            var node = step.fault().node();
            var wiped = joined.contains(node) ? "wipe a joined node" : "wipe a founder";
            var procedure = switch (step.fault()) {
                case AdminFault.Add add -> {
                    joined.add(node);
                    yield (known.add(node) ? "add" : "rejoin")
                            + (add.startsFirst() ? ", started first" : ", started late");
                }
                case AdminFault.Remove remove -> "remove, stopped " + remove.shutdown();
                case AdminFault.Wipe wipe -> wiped;
                case AdminFault.WipeInOutage outage -> wiped + " in an outage";
                case AdminFault.MistakenRemoval removal -> "mistaken removal";
            };
            exercised.merge(procedure, 1, Integer::sum);
            if (step.fault() instanceof AdminFault.Remove && steps.stream().anyMatch(other -> replaces(other, step))) {
                exercised.merge("replace", 1, Integer::sum);
            }
        }
    }

    private static boolean replaces(AdminPlan.Step step, AdminPlan.Step removal) {
        return step.at().equals(removal.at())
                && step.fault() instanceof AdminFault.Add add
                && !add.node().equals(removal.fault().node());
    }
}
