package dev.gyre.workloads.journal;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes a journal as lines of JSON through a small buffer. Thread-safe: entries are written whole, in the order in
 * which they were appended.
 */
public final class JournalWriter implements AutoCloseable {
    private final OutputStream out;

    private JournalWriter(OutputStream out) {
        this.out = out;
    }

    /** Creates the file, readable only by its owner, or truncates an existing one. */
    public static JournalWriter create(Path file) throws IOException {
        boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        FileAttribute<?>[] ownerOnly = posix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
        var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        return new JournalWriter(new BufferedOutputStream(
                Channels.newOutputStream(Files.newByteChannel(file, options, ownerOnly)), 1 << 16));
    }

    /**
     * Appends an entry.
     *
     * @throws IllegalArgumentException if its line would exceed the 64 MiB that a reader accepts; nothing is written
     * @throws IOException if the write fails
     */
    public synchronized void append(JournalEntry entry) throws IOException {
        byte[] line = JournalEntryCodec.encode(entry);
        if (line.length > JournalEntryCodec.LINE_MAX_BYTES) {
            throw new IllegalArgumentException("message " + entry.messageId() + " from " + entry.src() + " takes "
                    + line.length + " bytes in the journal, more than " + JournalEntryCodec.LINE_MAX_BYTES
                    + "; limit the size of messages");
        }
        out.write(line);
        out.write('\n');
    }

    /** Writes what is buffered, so that a reader sees it. */
    public synchronized void flush() throws IOException {
        out.flush();
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
    }
}
