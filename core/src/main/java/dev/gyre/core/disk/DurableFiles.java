package dev.gyre.core.disk;

import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;

/**
 * The operations that make the names of files survive a power loss. All methods block.
 *
 * <p>On a POSIX file system, a name is stored in its folder, so syncing a file does not make its creation or renaming
 * durable: the folder must be opened and synced too. Java cannot open a folder on other file systems, such as those of
 * Windows, and some mounted ones have no sync for folders. There, names are as durable as the file system makes them.
 */
public final class DurableFiles {
    private static final Logger log = SafeLogger.of(DurableFiles.class);

    private DurableFiles() {}

    /** Makes the names in a folder durable, if its file system has an operation for that. */
    public static void syncFolder(Path folder) throws IOException {
        if (!folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        try (var channel = FileChannel.open(folder)) {
            channel.force(true);
        } catch (IOException e) {
            if (!DiskError.isUnsupported(e)) {
                throw e;
            }
            log.debug("the file system of {} cannot sync a folder: {}", folder, e.toString());
        }
    }

    /**
     * Makes the path of a new folder durable, by syncing its ancestors on the same file system. Those that this process
     * may not read are skipped, since it has not created them.
     *
     * @throws IOException if the folder does not exist or a sync fails
     */
    public static void syncPath(Path folder) throws IOException {
        for (var above : foldersAbove(folder)) {
            syncIfReadable(above);
        }
    }

    /** Renames a file atomically, and replaces any file of that name. The caller must still sync the folder. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Replaces a file atomically and durably by another one, whose content has been synced. A folder that this process
     * may write but not read, such as a drop box for backups, cannot be synced.
     */
    public static void replace(Path synced, Path target) throws IOException {
        rename(synced, target);
        syncIfReadable(Objects.requireNonNull(target.toAbsolutePath().getParent()));
    }

    private static void syncIfReadable(Path folder) throws IOException {
        try {
            syncFolder(folder);
        } catch (AccessDeniedException e) {
            log.debug("{} cannot be opened for a sync: {}", folder, e.toString());
        }
    }

    /** Returns the ancestors on the same device. Some file systems above a mount point, such as autofs, reject syncs. */
    static List<Path> foldersAbove(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        var inner = folder.toRealPath();
        for (var above = inner.getParent(); above != null && isOnSameDevice(above, inner); above = above.getParent()) {
            found.add(above);
        }
        return found;
    }

    private static boolean isOnSameDevice(Path above, Path inner) throws IOException {
        return !above.getFileSystem().supportedFileAttributeViews().contains("unix")
                || Files.getAttribute(above, "unix:dev").equals(Files.getAttribute(inner, "unix:dev"));
    }
}
