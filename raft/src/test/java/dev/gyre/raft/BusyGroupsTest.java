package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BusyGroupsTest {
    private static final int ENTRIES = 40;

    /**
     * Returns the number of counted messages per group and follower, when each group gets a proposal every
     * {@code gapMillis} and a round trip takes 10 ms.
     */
    private static double sentWith(int groups, int gapMillis, ToLongFunction<Object> count) {
        var names = IntStream.range(0, groups).mapToObj(i -> "g" + i).toList();
        var probes = new Probe.All(names.stream()
                .map(RaftOptions.of(HostValue.BINARY).inMemory()::named)
                .toList());
        var sent = new LongAdder();
        Simulation.<HostMessage, Runnable>of(HostMessage.class, probes::start)
                .faults(FaultPlan.NONE)
                .latency(Latency.constant(Duration.ofMillis(5)))
                .chaos(Duration.ofSeconds(4))
                .run(1, run -> {
                    run.observe(new SimulatedNetwork.Observer() {
                        @Override
                        public void sent(long number, Letter letter) {
                            sent.add(count.applyAsLong(letter.payload()));
                        }
                    });
                    run.after(Duration.ofSeconds(3), sent::reset);
                    for (int i = 1; i <= ENTRIES; i++) {
                        run.after(
                                Duration.ofMillis(3000 + (long) i * gapMillis),
                                () -> names.forEach(name ->
                                        run.client().call("n0", new HostPropose(name, 1, 1), Duration.ofSeconds(1))));
                    }
                });
        assertThat(probes.at("n1").committed.values())
                .allSatisfy(ids -> assertThat(ids).hasSize(ENTRIES).isSorted());
        return sent.sum() / (2.0 * groups);
    }

    private static long appends(Object payload) {
        if (payload instanceof RaftWire.RaftBeats all && all.messages() != null) {
            return all.messages().stream().mapToLong(BusyGroupsTest::appends).sum();
        }
        return payload instanceof RaftWire.RaftAppend ? 1 : 0;
    }

    private static long commitNotices(Object payload) {
        return payload instanceof RaftWire.RaftBeats all
                ? all.beats().stream()
                        .filter(beat -> beat.commit() != null && beat.round() == 0)
                        .count()
                : 0;
    }

    @Test
    void manyBusyGroupsSendABatchPerRoundTrip() {
        assertThat(sentWith(60, 1, BusyGroupsTest::appends)).isStrictlyBetween(1.0, ENTRIES / 4.0);
    }

    @Slow
    @Test
    void manyBusyGroupsLeaveTheCommitIndexToTheirAppends() {
        assertThat(sentWith(300, 13, BusyGroupsTest::commitNotices))
                .as("followers with clients are still told at once")
                .isLessThan(0.75 * ENTRIES);
    }

    @Test
    void fewGroupsSendEachProposalAtOnce() {
        assertThat(sentWith(3, 1, BusyGroupsTest::appends)).isEqualTo(ENTRIES);
    }
}
