package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.examples.echo.EchoNode;
import dev.gyre.maelstrom.fixture.UselessNode;
import dev.gyre.maelstrom.fixture.UserServices;
import dev.gyre.testsupport.EveryCommit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the verdict of {@code simulate} on a sweep, and how it explains the failure of a node. */
class SimulateCommandTest extends CommandLineTest {
    private static String misbehaving(String how, String flags) {
        return "simulate -w echo --node-count 2 --time-limit 4 --seeds 3 --no-variation " + flags + " --service "
                + UserServices.Misbehaving.class.getName() + " -- " + how;
    }

    private String stored(String file) throws IOException {
        return Files.readString(store().resolve("latest").resolve(file));
    }

    @Test
    void sweepIsSummedUpByKindOfOperationFaultAndAssertion() {
        assertThat(command(misbehaving("2", "--nemesis partition --nemesis-interval 1")))
                .as(out())
                .isZero();

        assertThat(out())
                .containsPattern("\n  echo +(\\d+) +\\1 +0 +0\n")
                .containsPattern("\n  partition +\\d+ +3  without effect: the nodes sent each other no message\n")
                .contains("sometimes \"is busy\" held in 3 seeds")
                .contains("1 seed ran twice, with the same messages");
        assertThat(store().resolve("latest")).doesNotExist();
    }

    @Test
    @EveryCommit
    void singleSeedIsStoredAlthoughItPasses() {
        assertThat(command("simulate -w echo --bin echo --time-limit 2 --seeds 1 --seed 7"))
                .as(out())
                .isZero();

        assertThat(result("/valid?")).isEqualTo("true");
        assertThat(out()).contains("index.html");
        assertThat(command("replay " + store().resolve("latest"))).as(out()).isZero();
    }

    @Test
    @EveryCommit
    void passingSweepPrintsItsMessagesPerOperationAndItsLatencies() {
        assertThat(command(
                        "simulate -w lin-kv --bin lin-kv-proxy --node-count 2 --time-limit 4 --latency 10 --seeds 2"))
                .as(out())
                .isZero();

        assertThat(out())
                .containsPattern("\n  server msgs-per-op +2.00 +2.00 +2.00\n")
                .containsPattern("\n  latency, median, ms +20.00 +20.00 +20.00\n")
                .doesNotContain("stable latency");
    }

    @Test
    void assertionThatHoldsInNoSeedMakesTheSweepInvalid() {
        assertThat(command(misbehaving("1000", ""))).isOne();

        assertThat(out()).startsWith("The assertion sometimes(\"is busy\") did not hold in any of 3 seeds.");
    }

    @Test
    void sweepWhoseFaultsWereNeverInjectedIsUnknown() {
        assertThat(
                        command(
                                "simulate -w lin-kv --bin lin-kv --node-count 1 --time-limit 3 --rate 20 --seeds 2 --nemesis wipe"))
                .as(out())
                .isEqualTo(ExitCode.UNKNOWN);

        assertThat(out())
                .startsWith("The fault wipe was requested, but never injected.")
                .contains("never injected");
    }

    @Test
    void flagThatNoNodeReadsIsReportedOnce() {
        command("simulate -w echo --node-count 2 --time-limit 1 --seeds 2 --service " + EchoNode.class.getName()
                + " -- --raft-heartbeat=1s");

        assertThat(err()).containsOnlyOnce("--raft-heartbeat has no effect");
    }

    @Test
    @EveryCommit
    void kindThatWasNeverServedComesWithARunThatReplaysAsInvalid() {
        assertThat(command("simulate -w lin-kv --node-count 1 --concurrency 4 --time-limit 10 --seeds 2 --service "
                        + UselessNode.class.getName() + " -- lin-kv refuses"))
                .isOne();
        assertThat(out()).startsWith("No cas operation succeeded in 2 seeds.").contains("never served");

        assertThat(command("replay")).isOne();
        assertThat(result("/stats/never-served/0")).isEqualTo("cas");
    }

    @Test
    void payloadThatDiffersInASecondRunIsShownAlthoughEverySeedPasses() {
        assertThat(command(misbehaving("drifts", ""))).isEqualTo(ExitCode.UNKNOWN);
        assertThat(out())
                .startsWith("The second run of seed 1 differs")
                .containsPattern("The first difference: .*pass \\d+.*pass \\d+");

        assertThat(command(misbehaving("drifts", "--repeat-every 0"))).isZero();
    }

    @Test
    void pageOfAnExceptionShowsTheStoryTheLineTheLogsAndTheCommand() throws IOException {
        assertThat(command(misbehaving("throws", ""))).isOne();

        assertThat(out()).containsPattern("^Node n. threw java.lang.IndexOutOfBounds.* at UserServices.java:\\d+");
        assertThat(stored("node-logs/n0.log")).containsPattern("^\\d+\\.\\d{6} s <b>request 1</b>\n");
        var shrunk = store().resolve("latest").toRealPath().resolve("shrunk");
        assertThat(stored("index.html"))
                .containsSubsequence(
                        "threw java.lang.IndexOutOfBoundsException",
                        "class=\"blamed\"",
                        "no reply before the run was aborted",
                        "Misbehaving.misbehave(UserServices.java:",
                        "href=\"shrunk/index.html\"",
                        "maelstrom replay " + shrunk,
                        "<h2>Results",
                        "<code>4 s</code>")
                .contains("href=\"shrunk/failure.html\"")
                .containsPattern(shrunkTo(1, 0, 3));
        assertThat(stored("shrunk/failure.html")).contains("b>request 3").doesNotContain("<b>request");
    }

    @Test
    void failedAssertionIsTheFailureOfItsNode() {
        assertThat(command(misbehaving("asserts", ""))).isOne();

        assertThat(out())
                .containsPattern("^Node n. threw java.lang.AssertionError: served is 1 at UserServices.java:\\d+")
                .contains("Seed 1 failed")
                .containsPattern(shrunkTo(1, 0, 1) + "►");
    }

    @Test
    @EveryCommit
    void messagesThatCircleAreALivelockThatIsShrunkAndReplayed() {
        assertThat(command(misbehaving("circles", "--step-budget 500"))).isOne();
        assertThat(result("/failure/kind")).isEqualTo("livelock");
        assertThat(out())
                .startsWith(result("/failure/sentence"))
                .contains("n0 -> n1 pass")
                .containsPattern(shrunkTo(2, 0, 1))
                .containsPattern("►.* pass ");

        assertThat(command("replay")).isOne();
        assertThat(out()).contains("after 500 steps");
    }

    @Test
    void payloadThatIsModifiedAfterItWasSentIsNotBlamedOnTheWorkbench() {
        assertThat(command(misbehaving("mutates", ""))).as(err()).isOne();

        assertThat(out()).startsWith("A node modified a message: \"notes\"");
    }

    /** Runs in a separate JVM, which the node ends. */
    @Test
    @EveryCommit
    void exitOfANodeIsAStoredFailureWithItsSeedAndLine() throws Exception {
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Maelstrom.class.getName());
        command.command().addAll(List.of(misbehaving("exits", "--seed 5").split(" +")));

        var process =
                command.directory(folder().toFile()).redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .containsPattern("Node n. called System.exit at UserServices.java:\\d+")
                .containsPattern("Seed [567] failed")
                .endsWith(ResultsFormatter.BAD + "\n");
        assertThat(process.waitFor()).isOne();
        assertThat(stored("index.html")).contains("called System.exit");
    }
}
