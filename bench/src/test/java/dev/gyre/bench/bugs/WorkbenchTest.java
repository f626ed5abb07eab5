package dev.gyre.bench.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs shell scripts in place of {@code maelstrom}. */
class WorkbenchTest {
    private static final String SPIN = "while :; do :; done";
    private static final String STORE = """
            mkdir -p store/latest
            echo '{"flags": ["--seed", "7"]}' >store/latest/run.json
            echo '{"workload": {"valid?": VALID}, "net": {"valid?": true}, "valid?": VALID}' >store/latest/results.json
            """;

    @Test
    void storedFailureEndsTheSweep(@TempDir Path folder) throws Exception {
        assertThat(simulate(folder, STORE.replace("VALID", "false") + SPIN).verdict())
                .isEqualTo(new Verdict(Verdict.Kind.FAILED, "seed 7 [workload]"));
    }

    @Test
    void failureThatDidNotRecurIsAnError(@TempDir Path folder) throws Exception {
        var result = simulate(folder, STORE.replace("VALID", "true") + "exit 1");
        assertThat(result.verdict().kind()).isEqualTo(Verdict.Kind.ERROR);
    }

    @Test
    void sweepEndsWhenItsCpuTimeIsUsedUp(@TempDir Path folder) throws Exception {
        var result = simulate(folder, SPIN);
        assertThat(result.verdict()).isEqualTo(Verdict.PASSED);
        assertThat(result.cpu()).isGreaterThan(Duration.ofSeconds(1));
    }

    @Test
    void applicationIsPassedAsSuch(@TempDir Path folder) throws Exception {
        var subject = Subject.bugs().stream()
                .filter(Subject::isApplication)
                .findFirst()
                .orElseThrow();
        simulate(folder, "echo \"$@\"", subject);
        assertThat(folder.resolve("output"))
                .content()
                .contains("--application " + subject.program().getName(), "-- " + subject.name());
    }

    private static Workbench.Result simulate(Path folder, String script) throws IOException, InterruptedException {
        return simulate(folder, script, Subject.bugs().getFirst());
    }

    private static Workbench.Result simulate(Path folder, String script, Subject subject)
            throws IOException, InterruptedException {
        var workbench = new Workbench("script", Files.writeString(folder.resolve("maelstrom"), script));
        return workbench.simulate(subject, List.of("sh"), List.of(), Duration.ofSeconds(1), folder);
    }
}
