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
import java.util.Map;
import java.util.TreeMap;

/** Writes the logs of simulated nodes, with virtual times. */
final class NodeLogs implements AutoCloseable {
    private final Path folder;
    private final Map<String, Writer> files = new TreeMap<>();

    NodeLogs(Path folder) {
        this.folder = folder;
    }

    void add(long atNanos, String node, String text) {
        var file = folder.resolve(node + ".log");
        try {
            var out = files.get(node);
            if (out == null) {
                out = new BufferedWriter(new OutputStreamWriter(Files.newOutputStream(file), StandardCharsets.UTF_8));
                files.put(node, out);
            }
            out.write(Phrases.seconds(atNanos, 6) + " " + text + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
        }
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
