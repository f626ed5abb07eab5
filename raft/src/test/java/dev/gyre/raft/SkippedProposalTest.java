package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.HostValue.HostPut;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the outcomes of the proposals that a follower has forwarded before it catches up from a snapshot. */
class SkippedProposalTest {
    /** Far longer than the run, so that no outcome stems from a timeout. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Shorter than an election timeout. */
    private static final Duration CUT = Duration.ofMillis(80);

    private static final int SNAPSHOT_AFTER_BYTES = 500;

    private final Probe.All probes = new Probe.All(List.of(options()));
    private final List<String> outcomes = new ArrayList<>();

    private static RaftOptions<HostPut> options() {
        var usual = RaftSettings.defaults();
        var compaction =
                new Compaction(SNAPSHOT_AFTER_BYTES, 0, usual.compaction().chunkBytes());
        return RaftOptions.of(HostValue.BINARY)
                .settings(new RaftSettings(usual.timing(), usual.limits(), compaction, usual.leaseDrift()))
                .proposals(new RaftOptions.Proposing(TIMEOUT, 10, true));
    }

    @Test
    void proposalInTheSnapshotIsUnknownBeforeItsTimeoutAndOneAfterItIsCommitted() {
        probes.onEvent = (probe, event) -> {
            switch (event) {
                case RaftEvent.SnapshotRequested<HostPut>(long index) ->
                    probe.raft().snapshot(index, new byte[1]);
                case RaftEvent.RestoreSnapshot<HostPut> restore -> outcomes.add("restored");
                case RaftEvent.Committed<HostPut> own
                when own.here() -> outcomes.add(own.entry().id() + " committed");
                case RaftEvent.ProposalUnknown<HostPut>(var put, var reason) -> outcomes.add(put.id() + " unknown");
                default -> {}
            }
        };

        Simulation.<HostMessage, Runnable>of(HostMessage.class, probes::start)
                .faults(FaultPlan.NONE)
                .latency(Latency.constant(Duration.ofMillis(1)))
                .chaos(Duration.ofSeconds(3))
                .settle(Duration.ofMillis(1))
                .run(1, run -> run.after(Duration.ofSeconds(2), () -> proposeWhileCutOff(run)));

        assertThat(outcomes).containsExactly("restored", "2 committed", "1 unknown");
    }

    /** The first proposal makes the leader take a snapshot. The second follows it in the log. */
    private void proposeWhileCutOff(SimulationRun<HostMessage> run) {
        var leader = probes.leader().node;
        var follower = probes.followers().getFirst().node;
        run.inject(new Fault.OneWayCut(leader, follower));
        run.client().call(follower, new HostPropose("raft", 1, SNAPSHOT_AFTER_BYTES), CUT);
        run.after(CUT, () -> {
            run.client().call(follower, new HostPropose("raft", 1, 1), CUT);
            run.inject(new Fault.HealOneWayCut(leader, follower));
        });
    }
}
