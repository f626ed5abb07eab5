package dev.gyre.testsupport;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The output of all threads to standard error, and so to the tests' log, from the creation of this object until it is closed.
 * The module's {@code simplelogger.properties} must enable the loggers of interest. Where classes run concurrently, the
 * test must be {@code @Isolated}.
 */
public final class CapturedLog implements AutoCloseable {
    private final PrintStream original = System.err;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** Starts capturing. */
    public CapturedLog() {
        System.setErr(new PrintStream(bytes, true, StandardCharsets.UTF_8));
    }

    /** Runs an action, and returns what was logged meanwhile. */
    public static CapturedLog during(Runnable action) {
        try (var log = new CapturedLog()) {
            action.run();
            return log;
        }
    }

    /** Returns the output so far. */
    public String text() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Returns the lines so far that contain {@code part}. */
    public List<String> linesWith(String part) {
        return text().lines().filter(line -> line.contains(part)).toList();
    }

    @Override
    public void close() {
        System.setErr(original);
    }
}
