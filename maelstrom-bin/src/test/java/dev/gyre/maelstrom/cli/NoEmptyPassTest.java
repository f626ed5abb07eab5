package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.maelstrom.fixture.UselessNode;
import dev.gyre.testsupport.ReleaseCheck;
import dev.gyre.testsupport.Slow;
import dev.gyre.workloads.spec.Workloads;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node that refuses everything, or that stores nothing, is never called valid. */
@Execution(ExecutionMode.CONCURRENT)
class NoEmptyPassTest extends CommandLineTest {
    private static final String NODE = UselessNode.class.getName();

    static Stream<Arguments> everyWorkload() {
        return Workloads.names().stream()
                .flatMap(workload -> Stream.of("refuses", "forgets").map(how -> Arguments.of(workload, how)));
    }

    private int simulate(String workload, String behaviour, String flags) {
        return command("simulate --node-count 2 --concurrency 2n --time-limit 10 --seeds 3 --no-shrink -w " + workload
                + " " + flags + " --service " + NODE + " -- " + workload + " " + behaviour);
    }

    @ParameterizedTest
    @MethodSource("everyWorkload")
    @Slow
    void simulateCallsAUselessNodeInvalid(String workload, String behaviour) {
        assertThat(simulate(workload, behaviour, "")).as(out() + err()).isEqualTo(ExitCode.INVALID);
        assertThat(out()).as("the node speaks the protocol").doesNotContain("malformed", "not-supported", "threw");
    }

    /** The weakest model allows any read to be stale, so a store that forgets everything violates nothing. */
    @ParameterizedTest
    @CsvSource({"txn-list-append", "txn-rw-register"})
    @Slow
    void storeThatForgetsIsNotValidUnderTheWeakestModel(String workload) {
        assertThat(simulate(workload, "forgets", "--consistency-models read-uncommitted"))
                .as(out() + err())
                .isIn(ExitCode.INVALID, ExitCode.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({
        "g-counter, refuses, :never-served (\"add\"",
        "lin-kv, forgets, :never-served (\"cas\"",
        "broadcast, forgets, lost-element"
    })
    @ReleaseCheck
    void testCallsAUselessProcessInvalid(String workload, String behaviour, String result) {
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        int code = command(
                "test --node-count 1 --concurrency 2 --rate 200 --time-limit 1 --final-wait 0 --recovery-limit 0.5 --seed 1 -w "
                        + workload + " --bin " + java + " -- -XX:TieredStopAtLevel=1 -cp "
                        + System.getProperty("java.class.path") + " " + NODE + " " + workload + " " + behaviour);

        assertThat(code).as(out() + err()).isEqualTo(ExitCode.INVALID);
        assertThat(out()).contains(result);
    }
}
