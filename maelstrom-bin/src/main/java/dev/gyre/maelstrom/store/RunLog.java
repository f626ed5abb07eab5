package dev.gyre.maelstrom.store;

import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.json.Json;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Writes {@code jepsen.log} in Jepsen's format as the run proceeds. Timestamps follow the run's clock. Thread-safe. */
final class RunLog implements AutoCloseable {
    static final String NAME = "jepsen.log";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss,SSS", Locale.ROOT);

    private final Path file;
    private final BufferedWriter out;
    private final ZonedDateTime begin;
    private final boolean asJson;
    private long lastNanos;

    /**
     * Creates the log file.
     *
     * @param begin the start time of the run
     * @param asJson whether entries are written as JSON objects
     */
    RunLog(Path file, ZonedDateTime begin, boolean asJson) throws IOException {
        this.file = file;
        this.out = Files.newBufferedWriter(file);
        this.begin = begin.withZoneSameInstant(ZoneOffset.UTC);
        this.asJson = asJson;
    }

    /** Writes a line of the history. */
    synchronized void event(HistoryEvent event) {
        lastNanos = event.atNanos();

        write(
                event.isNemesis() ? "jepsen nemesis" : "jepsen worker " + event.process(),
                "jepsen.util",
                JepsenFiles.line(event));
    }

    /** Writes a note of the run. */
    synchronized void note(String text) {
        write("main", "jepsen.core", text);
    }

    private void write(String thread, String logger, String message) {
        var time = begin.plusNanos(lastNanos);
        String line = asJson
                ? Json.write(Json.object()
                        .put("@timestamp", time.toString())
                        .put("level", "INFO")
                        .put("thread_name", thread)
                        .put("logger_name", logger)
                        .put("message", message))
                : TIME.format(time) + "{GMT}\tINFO\t[" + thread + "] " + logger + ": " + message;
        try {
            out.write(line);
            out.write('\n');
            out.flush(); // users follow the log while the test runs
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
    }
}
