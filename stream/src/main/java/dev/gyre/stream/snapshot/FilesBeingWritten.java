package dev.gyre.stream.snapshot;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that this JVM is putting, in whatever directory. POSIX gives up the locks that a process has on a file when it closes any channel to that
 * file: so who looks for leftovers must not open one of these, or another process takes it for a leftover, and deletes what is still being written. For any thread.
 */
final class FilesBeingWritten {
    /** By file, with who puts it: a second one of the same name is refused later, and does not end the first. Also the monitor of this class. */
    private static final Map<Path, Object> OPEN = new HashMap<>();

    private static final Logger log = LoggerFactory.getLogger(FilesBeingWritten.class);

    private FilesBeingWritten() {}

    /** To be called before the file is made. */
    static void begin(Path file, Object put) {
        synchronized (OPEN) {
            OPEN.putIfAbsent(key(file), put);
        }
    }

    /** To be called once the file has its name, or is deleted. */
    static void end(Path file, Object put) {
        synchronized (OPEN) {
            OPEN.remove(key(file), put);
        }
    }

    /** Deletes a file that was left by a process that ended: nobody has a lock on it. */
    static void deleteLeftover(Path file) {
        synchronized (OPEN) { // nobody here begins to put it meanwhile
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
            return absolute; // the folder is not there: nothing is in it
        }
    }
}
