package dev.gyre.bench.bugs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;

/**
 * The result of one {@code maelstrom simulate}, as read from its exit code and its store.
 *
 * @param detail the failing seed and its failed checks, or the reason for an error
 */
record Verdict(Kind kind, String detail) {
    static final Verdict PASSED = new Verdict(Kind.PASSED, "");

    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** The ways in which a sweep ends. */
    enum Kind {
        /** A seed failed. */
        FAILED,
        /** No seed failed within the limit. */
        PASSED,
        /** Anything else, such as a usage error or a failure that did not recur when it was recorded. */
        ERROR
    }

    /** Returns the failure that is stored in the folder of a run, if there is one and it has been written in full. */
    static Optional<Verdict> ofStoredRun(Path folder) throws IOException {
        var results = read(folder.resolve("results.json"));
        var flags = new ArrayList<String>();
        read(folder.resolve("run.json")).path("flags").forEach(flag -> flags.add(flag.asText()));
        if (!isInvalid(results) || !flags.contains("--seed")) {
            return Optional.empty();
        }
        var checks = results.properties().stream()
                .filter(check -> isInvalid(check.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        return Optional.of(new Verdict(Kind.FAILED, "seed " + flags.get(flags.indexOf("--seed") + 1) + " " + checks));
    }

    /** Interprets a command that has exited without storing a failure. */
    static Verdict ofExit(int exitCode, String output) {
        return exitCode == 0 ? PASSED : new Verdict(Kind.ERROR, "exit code " + exitCode + "\n" + output.indent(4));
    }

    private static boolean isInvalid(JsonNode result) {
        return result.path("valid?").asText().equals("false");
    }

    private static JsonNode read(Path file) throws IOException {
        try {
            return Files.exists(file) ? MAPPER.readTree(file.toFile()) : MAPPER.missingNode();
        } catch (JsonProcessingException stillBeingWritten) {
            return MAPPER.missingNode();
        }
    }
}
