package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.simulation.Latency;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import dev.gyre.workloads.engine.RunPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests that {@code simulate} finds the flaws that show only under certain faults, after them, or in another JVM. */
class SimulatedWorldsTest extends CommandLineTest {
    private int simulate(String flaw, String flags) {
        return command("simulate -w echo --time-limit 5 --rate 20 " + flags + " --service "
                + FlawedEchoNode.class.getName() + " -- " + flaw);
    }

    private int sweep(String flaw, String flags) {
        return simulate(flaw, "--seeds 12 --repeat-every 0 --no-shrink " + flags);
    }

    @Test
    @EveryCommit
    void nodesThatNeverServeAgainAreInvalidInTheSweepItsReplayAndItsAnalysis() {
        var faults = "--nemesis one-way --nemesis-interval 1";
        assertThat(sweep("needs-all", faults)).as(out()).isZero();
        assertThat(sweep("gives-up", faults + " --recovery-limit 0")).as(out()).isZero();

        assertThat(sweep("gives-up", faults)).isOne();
        assertThat(result("/recovery/kind")).isEqualTo(RecoveryCheck.NO_RECOVERY);
        assertThat(out()).startsWith(result("/recovery/sentence")).contains(" 30 s", "a peer is dead");
        for (var again : List.of("replay", "analyze", "shrink")) {
            assertThat(command(again)).as(again).isOne();
            assertThat(result("/recovery/kind")).isEqualTo(RecoveryCheck.NO_RECOVERY);
            assertThat(out()).contains("a peer is dead");
        }
        assertThat(out()).containsPattern(shrunkTo(1, 1));
    }

    @Test
    void nodeThatStopsServingWithoutAnyFaultIsInvalid() {
        assertThat(sweep("tires", "--node-count 2")).isOne();
        assertThat(result("/recovery/kind")).isEqualTo(RecoveryCheck.NO_RECOVERY);
        assertThat(out()).contains("too tired");
    }

    @Test
    @EveryCommit
    void majorityMustServeWhileTheOthersStayFaultyAndTheseMustNotClaimToBeReady() {
        var flags = "--nemesis loss --heal majority";
        assertThat(sweep("needs-majority", flags)).as(out()).isZero();

        assertThat(sweep("needs-all", flags)).isOne();
        assertThat(result("/recovery/kind")).isEqualTo(RecoveryCheck.NO_RECOVERY);

        assertThat(sweep("boasts", flags)).isOne();
        assertThat(result("/recovery/kind")).isEqualTo(RecoveryCheck.FALSELY_READY);
    }

    @ParameterizedTest
    @CsvSource({
        "needs-order, reorder, a message was overtaken",
        "needs-rising-time, wall-clock, the time went back",
        "has-fault-point, fault-points, the fault point fired"
    })
    @EveryCommit
    void faultRevealsTheFlawThatItIsFor(String flaw, String fault, String message) {
        assertThat(sweep(flaw, "--latency 0 --nemesis-interval 1 --nemesis clog"))
                .as(out())
                .isZero();

        assertThat(sweep(flaw, "--latency 0 --nemesis-interval 1 --nemesis " + fault))
                .isOne();
        assertThat(out()).contains(message);
    }

    @Test
    void someSeedsEncodeTheirMessagesUnlessVariationIsOff() throws Exception {
        assertThat(sweep("needs-long", "--no-variation")).as(out()).isZero();

        assertThat(sweep("needs-long", "")).isOne();
        assertThat(out()).contains("ClassCastException", "messages encoded as JSON");
        assertFailureReplays(store().resolve("latest"));
    }

    @Test
    void oneRequestedFaultThatIsNeverInjectedMakesTheVerdictUnknown() {
        assertThat(sweep("none", "--nemesis pause,fault-points")).isEqualTo(ExitCode.UNKNOWN);
        assertThat(out().lines()).first().asString().contains("fault-points", "--nemesis-interval");

        assertThat(sweep("none", "--nemesis all")).as(out()).isZero();
    }

    @Test
    @Slow
    void orderOfAnImmutableSetIsFoundInASecondJvm() {
        useSecondJvm();
        assertThat(simulate("needs-majority", "--seeds 2 --nemesis all"))
                .as(out())
                .isZero();
        assertThat(out()).contains("ran the same in a second JVM");

        assertThat(simulate("iterates", "--seeds 1 --node-count 3")).as(out()).isEqualTo(ExitCode.UNKNOWN);
        assertThat(out()).startsWith("A run in a second JVM differs").contains("Set.of", "numbered");
    }

    @Test
    @EveryCommit
    void shrinkingStopsAtItsTimeLimitAndSaysHowToContinue() {
        assertThat(simulate("gives-up", "--repeat-every 0 --nemesis one-way --nemesis-interval 1 --shrink-time 0"))
                .isOne();

        assertThat(out()).contains("Shrinking was stopped at its limit", "maelstrom shrink ");

        assertThat(command("shrink")).isOne();
        assertThat(command("shrink --shrink-time 0")).isOne();
        assertThat(out()).as("the smaller run is kept").containsPattern(shrunkTo(1, 1));
    }

    @Test
    void budgetEndsTheSweep() {
        assertThat(simulate("none", "--repeat-every 0 --budget 0")).as(out()).isZero();

        assertThat(out()).startsWith("1 seeds passed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "other": 0         | 0.2
            "format": 2        | 0.3
            "format": 4        | 0.5
            "release": "9.1.0" | 9.1.0
            """)
    void runOfAnotherReleaseIsAnalyzedButItsSeedIsNotReplayed(String field, String release) throws IOException {
        var stored = Files.createDirectories(folder().resolve("old"));
        Files.writeString(stored.resolve("run.json"), """
                {"release": "%s", "command": "simulate", "node-arguments": [],
                 "flags": ["--workload", "echo", "--bin", "echo", "--nemesis", "all", "--seed", "7"]}""".formatted(Version.read()));
        assertThat(command("replay FOLDER/old")).as(out()).isZero();
        Files.copy(store().resolve("latest/history.jsonl"), stored.resolve("history.jsonl"));
        var arguments = Files.readString(stored.resolve("run.json"));
        Files.writeString(stored.resolve("run.json"), arguments.replaceFirst("\"release\": \"[^\"]*\"", field));

        assertThat(command("analyze FOLDER/old")).as(out()).isZero();
        for (var repeat : List.of("replay", "shrink")) {
            assertThat(command(repeat + " FOLDER/old")).isNotZero();
            assertThat(err()).contains("Release " + release + " stored this run", "only in its own release");
        }
    }

    @Test
    void scriptOfAnotherReleaseIsFollowedWithANotice() throws IOException {
        var stored = Files.createDirectories(folder().resolve("old"));
        Files.writeString(stored.resolve("run.json"), """
                {"format": 4, "command": "simulate", "node-arguments": [],
                 "flags": ["--workload", "echo", "--bin", "echo", "--seed", "7"]}""");
        Files.writeString(stored.resolve("script.json"), """
                {"nodes": ["n0"], "workers": 1, "time-limit": 1000000000, "rescales": false, "faults": [],
                 "operations": [{"time": 0, "worker": 0, "f": "echo", "value": "from the script"}]}""");

        assertThat(command("replay FOLDER/old")).as(out()).isZero();

        assertThat(out()).contains("Release 0.5 stored this run", "those of its script");
        assertThat(store().resolve("latest/history.jsonl")).content().contains("from the script");
    }

    @Test
    void worldsDifferInEveryRespectAndGivenFlagsStay() {
        var plans = LongStream.rangeClosed(1, 40)
                .mapToObj(seed -> plan(seed, "--nemesis", "all"))
                .toList();
        var fixed = plan(2, "--rate", "7", "--node-count", "9", "--latency", "3", "--concurrency", "2");

        for (var property : List.<Function<RunPlan, Object>>of(
                plan -> plan.nodes().size(),
                plan -> plan.load().workers() / plan.nodes().size(),
                plan -> plan.load().ratePerSecond(),
                plan -> plan.load().patienceNanos(),
                plan -> plan.latency().distribution(),
                plan -> plan.faults().intervalNanos(),
                plan -> plan.faults().names())) {
            assertThat(plans.stream().map(property).distinct()).hasSizeGreaterThan(2);
        }
        assertThat(fixed.nodes()).hasSize(9);
        assertThat(fixed.latency()).isEqualTo(Latency.constant(Duration.ofMillis(3)));
        assertThat(List.of(fixed.load().workers(), fixed.load().ratePerSecond()))
                .isEqualTo(List.of(2, 7.0));
    }

    private static RunPlan plan(long seed, String... arguments) {
        var flags = new TestFlags();
        new CommandLine(flags).parseArgs(arguments);
        return flags.simulated("node", new UserNodeClassFlags(), seed, true).plan();
    }
}
