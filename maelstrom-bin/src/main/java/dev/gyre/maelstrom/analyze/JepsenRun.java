package dev.gyre.maelstrom.analyze;

import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.UnreadableFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The folder of a run that Maelstrom or another Jepsen test has stored, {@code store/<name>/<time>}.
 *
 * @param history the file with the history
 * @param name the name of the test, which under Maelstrom is its workload
 * @param commandLine the words of the command that started the run, or none if its log does not have them
 */
public record JepsenRun(Path history, String name, List<String> commandLine) {
    private static final String HISTORY = "history.edn";
    private static final String LOG = "jepsen.log";

    /** Jepsen logs the command line among its first messages. The rest of the log can be gigabytes. */
    private static final int LOG_LINES_MAX = 100;

    /** Matches a word, which Jepsen puts in double quotes if it has spaces. */
    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");

    /** Copies the command line. */
    public JepsenRun {
        commandLine = List.copyOf(commandLine);
    }

    /**
     * Returns the run in a folder, or empty if the folder is the workbench's own or is not that of a run.
     *
     * @throws UnreadableFile if it is a Jepsen run without a history in text
     */
    public static Optional<JepsenRun> in(Path folder) throws IOException, UnreadableFile {
        if (Files.exists(folder.resolve(RunArguments.FILE))) {
            return Optional.empty();
        }
        var history = folder.resolve(HISTORY);
        if (Files.exists(history)) {
            var parent = folder.toRealPath().getParent();
            var name = parent == null ? null : parent.getFileName();
            return Optional.of(
                    new JepsenRun(history, name == null ? "" : name.toString(), commandLine(folder.resolve(LOG))));
        }
        if (Files.exists(folder.resolve("test.jepsen"))) {
            throw new UnreadableFile(folder + " is a run of Maelstrom without " + HISTORY + ", so it probably did not"
                    + " finish; its binary test.jepsen can be read only by Maelstrom");
        }
        return Optional.empty();
    }

    private static List<String> commandLine(Path log) throws IOException {
        if (!Files.exists(log)) {
            return List.of();
        }
        // This reader replaces malformed bytes, which the output of a node may have put into the log.
        try (var lines = new BufferedReader(new InputStreamReader(Files.newInputStream(log), StandardCharsets.UTF_8))) {
            return lines.lines()
                    .limit(LOG_LINES_MAX)
                    .dropWhile(line -> !line.endsWith("Command line:"))
                    .skip(1)
                    .limit(1)
                    .flatMap(line -> WORD.matcher(line).results())
                    .map(MatchResult::group)
                    .map(word -> word.replace("\"", ""))
                    .takeWhile(word -> !word.equals("--"))
                    .toList();
        }
    }

    /** Returns the last value that the command line gives to a flag with one of these names. */
    public Optional<String> flag(String... names) {
        Optional<String> value = Optional.empty();
        for (int i = 0; i < commandLine.size(); i++) {
            var word = commandLine.get(i);
            for (var flag : names) {
                if (word.equals(flag) && i + 1 < commandLine.size()) {
                    value = Optional.of(commandLine.get(i + 1));
                } else if (word.startsWith(flag + "=")) {
                    value = Optional.of(word.substring(flag.length() + 1));
                }
            }
        }
        return value;
    }
}
