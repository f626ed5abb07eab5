package dev.gyre.core.explain;

import dev.gyre.core.codec.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The page that steps through a failed run: one file with its styles, its scripts and the run as JSON.
 *
 * @param title names the run
 * @param verdict says what failed
 * @param replay the command that replays the run, or the empty string
 * @param stop the command that stops at the step whose number is appended to it, or the empty string
 */
public record FailurePage(String title, String verdict, String replay, String stop) {
    private static final Pattern INCLUDE = Pattern.compile("/\\* include (\\S+) \\*/");

    /** Writes the page, and returns a line with its address. An error must not hide the failure, so it is returned too. */
    public String publish(Explanation explanation, Path file) {
        try {
            write(explanation, file);
            return "Page: " + file.toAbsolutePath().normalize().toUri();
        } catch (IOException e) {
            return "The page " + file + " could not be written: " + e;
        }
    }

    void write(Explanation explanation, Path file) throws IOException {
        var data = PageData.of(explanation)
                .put("title", title)
                .put("verdict", verdict)
                .put("replay", replay)
                .put("stop", stop);
        // Without this character, no text of the run can end the script element that holds it.
        var json = Json.MAPPER.writeValueAsString(data).replace("<", "\\u003c");
        var page = new StringBuilder();
        var includes = INCLUDE.matcher(resource("failure.html"));
        while (includes.find()) {
            var name = includes.group(1);
            includes.appendReplacement(page, "");
            page.append(name.equals("data") ? json : resource(name));
        }
        Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        // Unlike Files.writeString, getBytes accepts an unpaired surrogate.
        Files.write(file, includes.appendTail(page).toString().getBytes(StandardCharsets.UTF_8));
    }

    private static String resource(String name) throws IOException {
        try (var bytes = Objects.requireNonNull(FailurePage.class.getResourceAsStream(name), name)) {
            return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
