package dev.gyre.raft.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.FakeNode;
import dev.gyre.raft.core.Timing;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerLivenessTest {
    private static final Timing TIMING = Timing.defaults();
    private static final List<String> WATCHED = List.of("n1");

    private final FakeNode node = new FakeNode("n0");
    private final PeerLiveness liveness =
            node.withGroups(GroupCensus.MANY_GROUPS).liveness();
    private boolean isAwake;

    private void fallAsleep() {
        liveness.addGroup(TIMING);
        liveness.announced("n1", 7, false);
        liveness.watch(WATCHED, new PeerLiveness.Sleeper() {
            @Override
            public void wake() {
                isAwake = true;
                liveness.unwatch(WATCHED, this);
            }
        });
    }

    @Test
    void groupSleepsWhileItsPeerIsHeardAndWakesWhenThePeerFallsSilent() {
        fallAsleep();
        for (int i = 0; i < 10; i++) {
            node.run(Duration.ofMillis(100));
            liveness.heard("n1");
        }
        assertThat(isAwake).isFalse();
        assertThat(node.takeMessages()).as("one pulse per heartbeat interval").hasSize(25);

        node.run(Duration.ofMillis(200));

        assertThat(isAwake).isTrue();
    }

    @Test
    void restartOfAPeerWakesTheGroup() {
        fallAsleep();
        liveness.announced("n1", 7, false);
        assertThat(isAwake).isFalse();

        liveness.announced("n1", 8, false);

        assertThat(isAwake).isTrue();
    }

    @Test
    void onePauseOfThisNodeDoesNotCountAsSilenceButASecondDoes() {
        fallAsleep();

        node.pause(Duration.ofSeconds(1).toNanos());
        node.run(Duration.ZERO);
        assertThat(isAwake).isFalse();

        node.pause(Duration.ofSeconds(1).toNanos());
        node.run(Duration.ZERO);
        assertThat(isAwake).isTrue();
    }

    @Test
    void heartbeatsAreSlowedOnlyIfAllLivePeersUnderstandThat() {
        IntStream.range(0, 300).forEach(group -> liveness.addGroup(TIMING));
        liveness.heard("n1");
        assertThat(liveness.leaderPauseNanos(TIMING)).isZero();

        liveness.announced("n1", 7, false);

        assertThat(liveness.leaderPauseNanos(TIMING)).isEqualTo(3 * TIMING.heartbeatIntervalNanos());
        assertThat(liveness.envelope(List.of(), List.of()).slow()).isTrue();
    }
}
