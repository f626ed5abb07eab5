package dev.gyre.maelstrom.store;

import dev.gyre.workloads.text.Phrases;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the logs of simulated nodes, with virtual times, and remembers their latest lines for the report. */
final class NodeLogs implements AutoCloseable {
    /** Bounds the memory for lines, to some tens of megabytes. The files have all lines. */
    private static final int REMEMBERED_MAX = 50_000;

    private static final int REMEMBERED_CHARS_MAX = 400;

    private final Path folder;
    private final Map<String, Writer> files = new TreeMap<>();
    private final ArrayDeque<Line> latest = new ArrayDeque<>();

    /**
     * A line of a log.
     *
     * @param position the number of journal entries that came before it, which orders it within an instant
     */
    record Line(long position, long atNanos, String node, String text) {}

    NodeLogs(Path folder) {
        this.folder = folder;
    }

    void add(Line line) {
        var file = folder.resolve(line.node + ".log");
        try {
            var out = files.get(line.node);
            if (out == null) {
                out = new BufferedWriter(new OutputStreamWriter(Files.newOutputStream(file), StandardCharsets.UTF_8));
                files.put(line.node, out);
            }
            out.write(Phrases.seconds(line.atNanos, 6) + " " + line.text + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
        }
        latest.add(new Line(line.position, line.atNanos, line.node, Phrases.abridged(line.text, REMEMBERED_CHARS_MAX)));
        if (latest.size() > REMEMBERED_MAX) {
            latest.remove();
        }
    }

    /** Returns the latest lines of all nodes, oldest first. */
    List<Line> latest() {
        return List.copyOf(latest);
    }

    void flush() throws IOException {
        for (var out : files.values()) {
            out.flush();
        }
    }

    @Override
    public void close() throws IOException {
        for (var out : files.values()) {
            out.close();
        }
    }
}
