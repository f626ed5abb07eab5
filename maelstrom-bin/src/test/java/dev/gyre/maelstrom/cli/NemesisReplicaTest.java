package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the faults that wipe disks and change the membership. */
class NemesisReplicaTest extends CommandLineTest {
    private static final String TOTALS =
            "simulate -w keyed-totals --bin totals-raft --node-count 3 --time-limit 15 --nemesis-interval 2 ";

    @Test
    @EveryCommit
    void killWipeLosesWhatKillKeeps() {
        var broadcast =
                "simulate -w broadcast --bin broadcast --node-count 1 --time-limit 20 --rate 20 --nemesis-interval 2 --seeds 2";

        assertThat(command(broadcast + " --nemesis kill")).as(out()).isZero();
        assertThat(command(broadcast + " --nemesis kill-wipe")).isOne();
        assertThat(result("/workload/kind")).isEqualTo("lost-element");
        assertThat(out()).contains("fault: kill-wipe [n0]");
    }

    @Test
    @Slow
    void membersLeaveAndReturnTheSameWayInAReplay() throws Exception {
        // Requiring total availability makes the run fail, so that it is stored.
        assertThat(command(TOTALS + "--nemesis membership --availability total --seeds 1 --no-shrink"))
                .isOne();

        assertThat(out()).contains("is not a member of the group");
        assertThat(store().resolve("latest/history.jsonl"))
                .content()
                .contains(
                        "\"stop-remove-member\",\"value\":\"committed\"",
                        "\"stop-add-member\",\"value\":\"committed\"");
        assertFailureReplays(store().resolve("latest"));
    }

    @Test
    @EveryCommit
    void raftSurvivesChangesOfMembershipAmongOtherFaults() {
        int seeds = Effort.scale(4, 100);

        assertThat(command(TOTALS + "--nemesis membership,wipe,partition,kill --latency 5 --seeds " + seeds))
                .as(out())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"membership", "wipe"})
    void faultThatTheNodesDoNotSupportIsAWrongCallInAnySeed(String fault) {
        for (int seed = 1; seed <= 6; seed++) {
            assertThat(command("simulate -w echo --bin echo --nemesis all," + fault + " --seeds 1 --seed " + seed))
                    .isEqualTo(ExitCode.USAGE);
        }

        assertThat(err()).contains("do not support the fault " + fault);
        assertThat(store().resolve("latest")).doesNotExist();
    }
}
