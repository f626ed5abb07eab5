package dev.gyre.maelstrom.process;

import dev.gyre.workloads.engine.NodeEvent.Line;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and numbers UTF-8 lines of bounded length. Only {@link #unfinished} may be called from another thread. */
final class LineReader {
    /** The longest line in bytes: far longer than any reasonable message, and short enough for some of them in memory. */
    static final int LINE_MAX_BYTES = 64 << 20;

    /** How much of an unfinished line is shown: enough to recognize it. */
    private static final int SHOWN_MAX_BYTES = 500;

    private final InputStream in;
    private byte[] buffer = new byte[1 << 16];
    private int begin;
    private int end;
    private long number;
    private volatile @Nullable Unfinished unfinished;

    /** The length and the beginning of a line whose end has not arrived. */
    record Unfinished(int bytes, String beginning) {}

    LineReader(InputStream in) {
        this.in = in;
    }

    /** Thrown if a line exceeds the limit. It carries the beginning of the line. */
    static final class LineTooLong extends IOException {
        private static final long serialVersionUID = 1L;

        private final transient Line line;

        LineTooLong(Line line) {
            super("line " + line.number() + " is longer than " + LINE_MAX_BYTES + " bytes");
            this.line = line;
        }

        Line line() {
            return line;
        }
    }

    /** Returns the next line, or empty at the end of the stream. The last line need not end with a line feed. */
    Optional<Line> next() throws IOException {
        int scanned = begin;
        while (true) {
            for (; scanned < end; scanned++) {
                if (buffer[scanned] == '\n') {
                    return Optional.of(take(scanned, scanned + 1));
                }
            }
            if (end - begin >= LINE_MAX_BYTES) {
                throw new LineTooLong(take(begin + 1_000, end));
            }
            scanned -= makeRoom();
            unfinished = begin == end ? null : new Unfinished(end - begin, beginning());
            int count = in.read(buffer, end, buffer.length - end);
            if (count < 0) {
                return begin == end ? Optional.empty() : Optional.of(take(end, end));
            }
            end += count;
        }
    }

    private String beginning() {
        return new String(buffer, begin, Math.min(end - begin, SHOWN_MAX_BYTES), StandardCharsets.UTF_8);
    }

    /** Returns the partial line that is being read, if there is one. Thread-safe. */
    Optional<Unfinished> unfinished() {
        return Optional.ofNullable(unfinished);
    }

    private Line take(int lineEnd, int next) {
        var line = new Line(++number, new String(buffer, begin, lineEnd - begin, StandardCharsets.UTF_8));
        begin = next;
        return line;
    }

    /** Compacts the buffer, and grows it if it is full. Returns the distance by which the contents moved. */
    private int makeRoom() {
        int moved = begin;
        if (begin > 0) {
            System.arraycopy(buffer, begin, buffer, 0, end - begin);
            end -= begin;
            begin = 0;
        }
        if (end == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * buffer.length);
        }
        return moved;
    }
}
