package dev.gyre.raft.administered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.FaultKind;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.administered.Store.Msg;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs a state machine that persists itself under all faults and all administration. The properties {@code
 * raft.disk.seed} and {@code raft.disk.seeds} choose the seeds.
 */
class DiskStoreSweepTest {
    private static final long FIRST_SEED = Long.getLong("raft.disk.seed", 1);
    private static final int SEEDS = Integer.getInteger("raft.disk.seeds", 16);

    /** The number of founders, by seed. */
    private static final List<Integer> FOUNDERS = List.of(3, 1, 3, 2, 3, 5);

    @Test
    void noAcknowledgedWriteIsLostOrRepeatedAndEveryMemberRecovers() {
        int restores = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            var stores = new ArrayList<DiskStore>();
            Simulation.<Msg, Runnable>of(Msg.class, node -> {
                        stores.add(new DiskStore(node));
                        return stores.getLast();
                    })
                    .nodes(FOUNDERS.get(Math.floorMod(seed, FOUNDERS.size())))
                    .faults(EnumSet.allOf(FaultKind.class))
                    .administration(AdminKind.ALL)
                    .run(seed, StoreSweep::play);
            restores += stores.stream().mapToInt(store -> store.restoreCount).sum();
        }
        assertThat(restores).as("checkpoints that were restored").isGreaterThanOrEqualTo(SEEDS / 2);
    }
}
