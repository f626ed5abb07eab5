package dev.gyre.maelstrom.process;

import dev.gyre.maelstrom.engine.NodeEvent.Line;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Copies a node's stderr to its log file, and on request shows it line by line. */
final class StderrCopier implements Runnable {
    /** A node that logs more than this in a run is broken, and must not fill the disk. */
    static final long FILE_MAX_BYTES = 1L << 28;

    /** The reason of an end comes first in Go, Java and Rust, and what each thread was at follows; in Python the reason comes last. */
    private static final int FIRST_LINES = 10;

    private static final int LAST_LINES = 12;
    private static final int PART_MAX_BYTES = 1 << 14;

    private final String node;
    private final InputStream in;
    private final Path file;
    private final Optional<Consumer<String>> shown;
    /** How long the file is. */
    private volatile long length;
    /**
     * How long it was at the last message of the node but one: what follows may say why the node has ended. The log and the messages come in two
     * pipes, so what was written after the last message may have been read before it.
     */
    private volatile long spokeAt;

    private volatile long lastSpokeAt;

    StderrCopier(String node, InputStream in, Path file, Optional<Consumer<String>> shown) {
        this.node = node;
        this.in = new Ended(in);
        this.file = file;
        this.shown = shown;
        length = file.toFile().length();
        spokeAt = length;
        lastSpokeAt = length;
    }

    /** The pipe of a process that was killed may be closed while it is read: that is the end of its log. */
    private static final class Ended extends FilterInputStream {
        Ended(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] buffer, int from, int length) {
            try {
                return super.read(buffer, from, length);
            } catch (IOException e) {
                return -1;
            }
        }
    }

    /** Called when the node has sent a message. */
    void spoke() {
        spokeAt = lastSpokeAt;
        lastSpokeAt = length;
    }

    @Override
    public void run() {
        try (var out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            if (shown.isPresent()) {
                copyLines(out, shown.get());
            } else {
                copy(out);
            }
        } catch (IOException e) {
            System.err.println("maelstrom: the log of " + node + " ends early: " + e.getMessage());
            drain();
        }
    }

    /** A node whose log nobody reads stands still as soon as the pipe is full. */
    private void drain() {
        try {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException("the pipe of an ended process counts as empty", e);
        }
    }

    private void copy(OutputStream out) throws IOException {
        var buffer = new byte[1 << 13];
        long begin = length;
        long written = 0;
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            if (written <= FILE_MAX_BYTES) {
                out.write(buffer, 0, count);
                written += count;
                length = begin + written;
            }
        }
    }

    private void copyLines(OutputStream out, Consumer<String> show) throws IOException {
        var lines = new LineReader(in);
        long begin = length;
        long written = 0;
        for (var line = next(lines); line.isPresent(); line = next(lines)) {
            String text = line.get().text();
            show.accept(node + " | " + text);
            if (written <= FILE_MAX_BYTES) {
                byte[] bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
                out.write(bytes);
                written += bytes.length;
                length = begin + written;
            }
        }
    }

    /** The next line. Of one that does not end, the beginning; the node must be able to go on writing. */
    private static Optional<Line> next(LineReader lines) throws IOException {
        try {
            return lines.next();
        } catch (LineReader.LineTooLong e) {
            return Optional.of(e.line());
        }
    }

    /** What a node wrote since it last sent a message: the first lines, the last ones, and where the rest is; empty if it never wrote anything. */
    List<String> lastWords() {
        if (length == 0) {
            return List.of();
        }
        try (var log = new RandomAccessFile(file.toFile(), "r")) {
            long from = spokeAt < log.length() ? spokeAt : 0;
            var first = lines(log, from, Math.min(log.length(), from + PART_MAX_BYTES));
            var last = lines(log, Math.max(from, log.length() - PART_MAX_BYTES), log.length());
            var words = new ArrayList<String>();
            boolean isWhole = log.length() - from <= PART_MAX_BYTES && first.size() <= FIRST_LINES + LAST_LINES;
            if (isWhole) {
                words.addAll(first);
            } else {
                words.addAll(first.subList(0, Math.min(FIRST_LINES, first.size())));
                words.add("…");
                words.addAll(last.subList(Math.max(0, last.size() - LAST_LINES), last.size()));
            }
            words.add("(all of it is in " + file.toAbsolutePath() + ")");
            return words;
        } catch (IOException e) {
            return List.of("(" + file + " cannot be read: " + e.getMessage() + ")");
        }
    }

    private static List<String> lines(RandomAccessFile log, long from, long to) throws IOException {
        var bytes = new byte[(int) (to - from)];
        log.seek(from);
        log.readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
    }
}
