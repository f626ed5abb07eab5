package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.wire.RaftWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProposalBatchingTest {
    private static final int ENTRIES = 40;

    /** Each group gets a proposal per millisecond, and a round trip takes ten. Returns the appends per group and follower. */
    private static double appendsWith(int groups) {
        var names = IntStream.range(0, groups).mapToObj(i -> "g" + i).toList();
        var probes = new Probe.All(names.stream()
                .map(RaftOptions.of(HostValue.BINARY).inMemory()::named)
                .toList());
        var appends = new ArrayList<Letter>();
        Simulation.<HostMessage, Runnable>of(HostMessage.class, probes::start)
                .faults(FaultPlan.NONE)
                .latency(Latency.constant(Duration.ofMillis(5)))
                .chaos(Duration.ofSeconds(4))
                .run(1, run -> {
                    run.observe(new SimulatedNetwork.Observer() {
                        @Override
                        public void sent(long number, Letter letter) {
                            if (letter.payload() instanceof RaftWire.RaftAppend) {
                                appends.add(letter);
                            }
                        }
                    });
                    run.after(Duration.ofSeconds(3), appends::clear);
                    for (int i = 1; i <= ENTRIES; i++) {
                        run.after(
                                Duration.ofMillis(3000 + i),
                                () -> names.forEach(name ->
                                        run.client().call("n0", new HostPropose(name, 1, 1), Duration.ofSeconds(1))));
                    }
                });
        assertThat(probes.at("n1").committed.values())
                .allSatisfy(ids -> assertThat(ids).hasSize(ENTRIES).isSorted());
        return appends.size() / (2.0 * groups);
    }

    @Test
    void manyBusyGroupsSendABatchPerRoundTrip() {
        assertThat(appendsWith(60)).isLessThan(ENTRIES / 4.0);
    }

    @Test
    void fewGroupsSendEachProposalAtOnce() {
        assertThat(appendsWith(3)).isEqualTo(ENTRIES);
    }
}
