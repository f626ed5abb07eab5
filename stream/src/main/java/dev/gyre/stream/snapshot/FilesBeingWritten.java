package dev.gyre.stream.snapshot;

import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;

/**
 * A registry of the temporary files that this JVM is writing, in any directory. This class is thread-safe.
 *
 * <p>POSIX releases a process's lock on a file when the process closes <em>any</em> channel to it. Cleanup must
 * therefore not open these files to test their lock: another process would then see them unlocked, and delete them
 * while they are being written.
 */
final class FilesBeingWritten {
    /** The first writer of each file. A second writer fails later, and must not unregister the first. Also the lock. */
    private static final Map<Path, Object> OPEN = new HashMap<>();

    private static final Logger log = SafeLogger.of(FilesBeingWritten.class);

    private FilesBeingWritten() {}

    /** Registers a file. Must be called before the file is created. */
    static void begin(Path file, Object put) {
        synchronized (OPEN) {
            OPEN.putIfAbsent(key(file), put);
        }
    }

    /** Unregisters a file after it has been renamed or deleted. */
    static void end(Path file, Object put) {
        synchronized (OPEN) {
            OPEN.remove(key(file), put);
        }
    }

    /** Deletes a temporary file, unless this or another process is still writing it. */
    static void deleteLeftover(Path file) {
        synchronized (OPEN) { // keeps writers of this JVM from starting meanwhile
            if (OPEN.containsKey(key(file))) {
                return;
            }
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE);
                    var lock = channel.tryLock()) {
                if (lock != null) {
                    Files.deleteIfExists(file);
                }
            } catch (OverlappingFileLockException | IOException e) {
                log.debug("{} is being written, or cannot be locked: {}", file, e.toString());
            }
        }
    }

    private static Path key(Path file) {
        var absolute = file.toAbsolutePath().normalize();
        try {
            return absolute.resolveSibling(".").toRealPath().resolve(absolute.getFileName());
        } catch (IOException e) {
            return absolute; // the folder does not exist, so no alias can
        }
    }
}
