package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.Timing;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a group on a real network holds an election, and how long that takes. */
class ElectionDelayTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final Duration COLLECTION = Duration.ofMillis(500);

    private final StagedGroup group =
            new StagedGroup().founders("n0", "n1", "n2").connected();

    private List<String> followers() {
        var leader = group.leader().orElseThrow();
        return NODES.stream().filter(node -> !node.equals(leader)).toList();
    }

    private void timeouts(Duration electionTimeout, boolean isAdmitting) {
        var timing = Timing.of(electionTimeout, electionTimeout.multipliedBy(2), Duration.ofMillis(40));
        var usual = RaftSettings.defaults();
        var settings = new RaftSettings(timing, usual.limits(), usual.compaction(), usual.leaseDrift());
        group.adjusting(options -> (isAdmitting ? options.admitting() : options).settings(settings));
    }

    @Test
    void pausesOfTheLeaderOrOfAllFollowersCauseNoElection() {
        for (int round = 0; round < 10; round++) {
            var offset = Duration.ofMillis(37L * round); // the leader checks its quorum every 300 ms
            group.then(() ->
                            group.after(offset, () -> group.pause(group.leader().orElseThrow(), COLLECTION)))
                    .then(() -> group.after(offset, () -> followers().forEach(node -> group.pause(node, COLLECTION))));
        }
        group.then(() -> assertThat(NODES).allMatch(node -> group.term(node) == 1))
                .play(3);
    }

    @Test
    void killedLeaderIsReplacedWithinTheElectionTimeout() {
        group.then(() -> {
                    group.stop(group.leader().orElseThrow());
                    group.after(
                            Duration.ofMillis(320),
                            () -> assertThat(group.leader()).isPresent());
                })
                .play(3);
    }

    @Test
    void leaderThatStaysSilentIsReplacedAlthoughItIsConnected() {
        group.then(() -> {
                    var others = followers();
                    group.pause(group.leader().orElseThrow(), Duration.ofMillis(1_500));
                    group.after(
                            Duration.ofMillis(850), () -> assertThat(others).allMatch(node -> group.term(node) == 2));
                })
                .play(3);
    }

    @Test
    void leaderWhoseFollowersStaySilentStepsDown() {
        group.then(() -> {
                    followers().forEach(node -> group.pause(node, Duration.ofMillis(1_500)));
                    group.after(
                            Duration.ofMillis(1_300),
                            () -> assertThat(group.leader()).isEmpty());
                })
                .play(3);
    }

    @Test
    void chosenTimeoutAlsoAppliesToAPause() {
        timeouts(Duration.ofMillis(160), false);
        group.then(() -> group.pause(group.leader().orElseThrow(), COLLECTION))
                .then(() -> assertThat(NODES).allMatch(node -> group.term(node) == 2))
                .play(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newGroupElectsItsFirstLeaderAtOnce(boolean isAdmitting) {
        timeouts(Duration.ofMinutes(10), isAdmitting);
        group.then(() -> assertThat(group.leader()).isPresent()).play(3);
    }
}
