package dev.gyre.workloads.journal;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads a journal entry by entry, holding one line in memory at a time. Not thread-safe. */
public final class JournalReader implements AutoCloseable {
    private final Path file;
    private final InputStream in;
    private long lineNumber;
    private boolean truncated;

    private JournalReader(Path file, InputStream in) {
        this.file = file;
        this.in = in;
    }

    /** Opens a journal at its first entry. */
    public static JournalReader open(Path file) throws IOException {
        return new JournalReader(file, new BufferedInputStream(Files.newInputStream(file), 1 << 16));
    }

    /**
     * Returns the next entry, or empty at the end. An incomplete last line, which a killed run can leave, is skipped
     * and reported by {@link #truncated}.
     *
     * @throws IOException if the file cannot be read or a line is invalid; the message names the file and the line
     */
    public Optional<JournalEntry> next() throws IOException {
        var line = new ByteArrayOutputStream(256);
        lineNumber++;
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                truncated = line.size() > 0;
                return Optional.empty();
            }
            if (line.size() == JournalEntryCodec.LINE_MAX_BYTES) {
                throw new IOException(
                        where() + " is longer than " + JournalEntryCodec.LINE_MAX_BYTES + " bytes; is this a journal?");
            }
            line.write(next);
        }
        try {
            return Optional.of(JournalEntryCodec.decode(line.toByteArray()));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(where() + " is not a journal entry: " + e.getMessage(), e);
        }
    }

    /** Returns whether the journal ended in the middle of a line. */
    public boolean truncated() {
        return truncated;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private String where() {
        return file + ", line " + lineNumber;
    }
}
