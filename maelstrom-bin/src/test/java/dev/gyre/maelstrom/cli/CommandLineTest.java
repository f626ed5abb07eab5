package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.gyre.workloads.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;

/** A base class for tests that run commands with a private store and capture their output. */
abstract class CommandLineTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path folder = Path.of("");

    private boolean usesSecondJvm;

    Path folder() {
        return folder;
    }

    Path store() {
        return folder.resolve("store");
    }

    int run(String... arguments) {
        out.reset();
        err.reset();
        var all = new ArrayList<>(List.of(arguments));
        if (all.indexOf("simulate") == 0 && !usesSecondJvm) {
            all.add(1, "--no-second-jvm");
        }
        return new Maelstrom(new Console(print(out), print(err), false), store()).run(all.toArray(String[]::new));
    }

    /** Lets {@code simulate} start its second JVM, which most tests leave out because it takes seconds. */
    void useSecondJvm() {
        usesSecondJvm = true;
    }

    /** Runs a command whose words have no spaces in them. */
    int command(String words) {
        return run(words.replace("FOLDER", folder.toString()).split(" +"));
    }

    /** Returns a value in the results of the latest stored run, by a JSON pointer such as {@code /failure/kind}. */
    String result(String pointer) {
        var file = store().resolve("latest/results.json");
        return assertDoesNotThrow(() -> Json.parse(Files.readString(file)))
                .at(pointer)
                .asText();
    }

    /** Returns a pattern for the end of the line that counts the nodes, faults and operations of a shrunk run. */
    static String shrunkTo(int... counts) {
        return IntStream.of(counts)
                        .mapToObj(count -> " " + count + " [^\\d\n<]+")
                        .collect(Collectors.joining()) + "[\n<]";
    }

    /** Replays a stored run that has failed, and checks that it fails again with the same history. */
    void assertFailureReplays(Path run) throws IOException {
        var stored = run.toRealPath();
        assertThat(run("replay", stored.toString())).as(this::out).isOne();
        var replayed = store().resolve("latest").toRealPath();
        assertThat(replayed).isNotEqualTo(stored);
        assertThat(replayed.resolve("history.jsonl")).hasSameTextualContentAs(stored.resolve("history.jsonl"));
    }

    private static PrintStream print(ByteArrayOutputStream to) {
        return new PrintStream(to, true, StandardCharsets.UTF_8);
    }

    String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
