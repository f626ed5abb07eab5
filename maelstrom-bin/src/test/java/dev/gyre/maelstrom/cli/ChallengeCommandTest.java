package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.maelstrom.fixture.UselessNode;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import org.junit.jupiter.api.Test;

/** Tests {@code maelstrom challenge --simulate}. */
class ChallengeCommandTest extends CommandLineTest {
    @Test
    @EveryCommit
    void simulationRunsTheExampleNodeForSeveralSeeds() {
        assertThat(command("challenge 1 --simulate")).as(out() + err()).isZero();

        assertThat(out()).startsWith("3 seeds passed").contains("Challenge 1 (echo): passed");
    }

    @Test
    @Slow
    void missedTargetFailsAValidSimulation() {
        assertThat(command("challenge 3d --simulate --seeds 1 -- --batch-ms 500"))
                .as(out() + err())
                .isOne();

        assertThat(out())
                .containsPattern("calm +verdict +valid +valid +pass")
                .containsPattern("calm +server msgs-per-op +[\\d.]+ +< 30 +pass")
                .containsPattern("calm +stable latency, median, ms +\\d+ +< 400 +FAIL");
    }

    @Test
    @EveryCommit
    void failedSeedFailsTheChallengeAndReplays() {
        assertThat(command("challenge 1 --simulate --service " + UselessNode.class.getName() + " -- echo refuses"))
                .as(out() + err())
                .isOne();
        assertThat(out()).contains("maelstrom replay", "Challenge 1 (echo): failed");

        assertThat(command("replay")).isOne();
    }
}
