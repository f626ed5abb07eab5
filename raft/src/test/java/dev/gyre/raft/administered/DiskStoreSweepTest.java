package dev.gyre.raft.administered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.administered.Store.Msg;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.FaultMix;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Runs a state machine that persists itself under all faults and all administration. */
class DiskStoreSweepTest {
    private static final Seeds SEEDS = Seeds.of(4, 40);

    /** The number of founders, by seed. */
    private static final List<Integer> FOUNDERS = List.of(3, 1, 3, 2, 3, 5);

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void noAcknowledgedWriteIsLostOrRepeatedAndEveryMemberRecovers() {
        var restores = new AtomicInteger();
        SEEDS.forEach(seed -> {
            var stores = new ArrayList<DiskStore>();
            Simulation.<Msg, Runnable>of(Msg.class, node -> {
                        stores.add(new DiskStore(node));
                        return stores.getLast();
                    })
                    .nodes(FOUNDERS.get(Math.floorMod(seed, FOUNDERS.size())))
                    .nemesis("all", "flipped-bit")
                    .administration(AdminKind.ALL)
                    .run(seed, StoreSweep::play);
            stores.forEach(store -> restores.addAndGet(store.restoreCount));
        });
        if (SEEDS.count() >= 16) {
            assertThat(restores.get()).as("checkpoints that were restored").isGreaterThanOrEqualTo(SEEDS.count() / 2);
        }
    }

    @Test
    @Sweep(weight = Sweep.DEEP)
    @Slow
    void guaranteesHoldUnderTheNemesis() {
        Seeds.of(2, 40)
                .forEachInParallel(seed -> Simulation.<Msg, Runnable>of(Msg.class, DiskStore::new)
                        .nodes(FOUNDERS.get(Math.floorMod(seed, FOUNDERS.size())))
                        .nemesis(FaultMix.of(seed).names())
                        .administration(AdminKind.ALL)
                        .run(seed, StoreSweep::play));
    }
}
