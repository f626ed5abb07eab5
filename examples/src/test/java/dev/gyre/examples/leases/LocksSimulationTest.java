package dev.gyre.examples.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.examples.leases.Locks.Command;
import dev.gyre.examples.leases.Locks.Held;
import dev.gyre.examples.leases.Locks.Renew;
import dev.gyre.examples.leases.Locks.Reply;
import dev.gyre.examples.leases.Locks.Waiting;
import dev.gyre.replica.Context;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.ReplicaService;
import dev.gyre.replica.ReplicaSpec;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs {@link Contention} under all faults and changes of membership. */
final class LocksSimulationTest {
    private static final Seeds SEEDS = Seeds.of(8, 80);

    private static void sweep(ReplicaSpec<Command, Reply, ?> spec, long firstSeed, int seeds) {
        Simulation.of(ReplicaProtocol.class, ReplicaService.factory(spec))
                .nodes(3)
                .nemesis("all", "flipped-bit")
                .administration(AdminKind.ALL)
                // A watch loses several seconds at each node that it tries and that has left the group.
                .settle(Duration.ofMinutes(1))
                .sweep(firstSeed, seeds, run -> new Contention(run, spec).start());
    }

    @Test
    @Sweep
    @EveryCommit
    void leaseHasOneHolderTokensRiseAndWatchesHaveNoGaps() {
        sweep(ReplicaSpec.of(Locks.class, Locks::new), SEEDS.first(), SEEDS.count());
    }

    /** A bug: renewals are acknowledged, but do not restart the timer. */
    static final class ForgetfulLocks implements Machine<Command, Reply> {
        private final Locks locks = new Locks();
        private Reply latest = new Waiting(0, 0);

        @Override
        public Reply apply(Command command, Context<Command, Reply> context) {
            if (command instanceof Renew renew && latest instanceof Held && latest.token() == renew.token()) {
                return latest;
            }
            var reply = locks.apply(command, context);
            if (reply instanceof Held || reply.token() == latest.token()) {
                latest = reply;
            }
            return reply;
        }
    }

    @Test
    @EveryCommit
    void renewalThatDoesNotRestartTheTimerIsCaught() {
        assertThatThrownBy(() -> sweep(ReplicaSpec.of(ForgetfulLocks.class, ForgetfulLocks::new), 1, 8))
                .isInstanceOf(SimulationFailure.class)
                .hasStackTraceContaining("the other holders");
    }

    @Test
    void shortestLeaseOutlastsItsMargin() {
        var shortest = new Locks.Acquire("printer", "alice", Duration.ofSeconds(1));

        assertThat(Locks.validity(shortest.lease())).isPositive();
        assertThatThrownBy(() -> new Locks.Acquire("printer", "alice", Duration.ofMillis(999)))
                .hasMessageContaining("between a second and an hour");
    }
}
