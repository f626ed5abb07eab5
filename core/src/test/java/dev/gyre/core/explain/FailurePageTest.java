package dev.gyre.core.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens pages in headless Chromium, where {@code use-page.js} presses keys and reports what it sees. */
@Slow
@Needs(Program.CHROMIUM)
class FailurePageTest {
    private static final String MARKUP = "</script><!--<img src=x>$1";

    @TempDir
    Path folder;

    @Test
    void smallRunCanBeExploredInANarrowWindow() throws Exception {
        explore(3, 100, "500,900");
    }

    @Test
    void runOfAHundredThousandStepsCanBeExplored() throws Exception {
        explore(25, 100_000, "1500,900");
    }

    private void explore(int nodes, int heartbeats, String window) throws Exception {
        var explanation = ScriptedRun.staleRead(nodes, heartbeats, MARKUP).explain();
        var page = folder.resolve("failure.html");
        new FailurePage(MARKUP, MARKUP, "replay", "replay --stop-at ").write(explanation, page);
        int failure = explanation.failure.number;
        int write = nodes + 1;
        int update = nodes + 2;

        assertThat(use(page, window))
                .containsExactly(
                        "opens at: " + failure,
                        "command: replay --stop-at " + failure,
                        "source: return recorder.sent(src, dest, body.put(\"type\", type));",
                        "heartbeats are hidden: true",
                        "last change of the field: " + update,
                        "its cause: " + write,
                        "markup is text: true",
                        "back: " + update,
                        "backwards: " + (failure - 1),
                        "forwards: " + (failure + 1),
                        "end: " + explanation.run.count(),
                        "few rows exist: true",
                        "by type: write update write update write",
                        "and by key: write update write",
                        "and by node: update",
                        "fits the window: true");
    }

    private List<String> use(Path page, String window) throws Exception {
        try (var script = Objects.requireNonNull(getClass().getResourceAsStream("use-page.js"))) {
            var code = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            Files.writeString(page, "<script>" + code + "</script>", StandardOpenOption.APPEND);
        }
        var command = new ArrayList<>(List.of(
                Program.CHROMIUM.path().toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--host-resolver-rules=MAP * ~NOTFOUND",
                "--user-data-dir=" + folder.resolve("profile"),
                "--window-size=" + window,
                "--dump-dom",
                page.toUri().toString()));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // Chromium refuses to run as root otherwise
        }
        var output = folder.resolve("dom");
        var log = folder.resolve("log");
        var browser = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(log.toFile())
                .start();
        try {
            assertThat(browser.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(browser.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            browser.destroyForcibly();
        }
        return Files.readAllLines(output).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("<"))
                .toList();
    }
}
