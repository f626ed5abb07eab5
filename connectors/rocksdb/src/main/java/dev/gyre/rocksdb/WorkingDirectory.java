package dev.gyre.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.gyre.core.disk.FileTrees;
import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * The directory of one database: a new one under the configured parent, which only its owner can read.
 *
 * <p>A process that is killed leaves its directory behind, and the next one to use the parent deletes it. A directory is
 * known to be abandoned if it has the {@linkplain #MARKER marker file}, and nobody holds the lock on that. Nothing else is
 * ever deleted, so the parent may be shared with other processes and with other files.
 */
final class WorkingDirectory implements AutoCloseable {
    static final String PREFIX = "gyre-state-";
    static final String MARKER = "GYRE-OWNER";

    /** Is written once the lock is held, so that a directory which is being created does not look abandoned. */
    static final String NOTICE = "Working files of a Gyre job. They are not needed once its process has ended.\n";

    private static final Logger log = SafeLogger.of(WorkingDirectory.class);

    /** The directories of this process. Merely opening and closing their markers would release the locks. */
    private static final Set<Path> OWN = new HashSet<>();

    private final Path path;
    private final FileChannel marker;

    private WorkingDirectory(Path path, FileChannel marker) {
        this.path = path;
        this.marker = marker;
    }

    /** Creates a directory under {@code parent}, after deleting the abandoned ones there. */
    static WorkingDirectory createIn(Path parent) throws IOException {
        return createIn(parent, name -> false);
    }

    /** Like {@link #createIn(Path)}, but takes over the files with certain names from this user's abandoned directories. */
    static WorkingDirectory createIn(Path parent, Predicate<String> inherits) throws IOException {
        var real = (Files.isDirectory(parent) ? parent : Files.createDirectories(parent)).toRealPath();
        synchronized (OWN) {
            deleteAbandoned(
                    real, abandoned -> filesIn(abandoned, inherits).isEmpty()); // first, since the disk may be full
            var path = Files.createTempDirectory(real, PREFIX);
            var directory = new WorkingDirectory(path, FileChannel.open(path.resolve(MARKER), CREATE_NEW, WRITE));
            try {
                directory.marker.lock();
                directory.marker.write(UTF_8.encode(NOTICE));
                OWN.add(path);
                deleteAbandoned(real, abandoned -> directory.inherit(abandoned, inherits));
            } catch (IOException e) {
                directory.close();
                throw e;
            }
            return directory;
        }
    }

    /** A last use of an abandoned directory, which returns whether it is to be deleted. */
    @FunctionalInterface
    private interface LastUse {
        boolean apply(Path abandoned) throws IOException;
    }

    private boolean inherit(Path abandoned, Predicate<String> names) throws IOException {
        if (Files.getOwner(abandoned).equals(Files.getOwner(path))) {
            for (var file : filesIn(abandoned, names)) {
                Files.move(file, path.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return true;
    }

    private static List<Path> filesIn(Path directory, Predicate<String> names) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> names.test(file.getFileName().toString()))
                    .toList();
        }
    }

    private static void deleteAbandoned(Path parent, LastUse use) throws IOException {
        try (var siblings = Files.newDirectoryStream(parent, PREFIX + "*")) {
            siblings.forEach(sibling -> deleteIfAbandoned(sibling, use));
        }
    }

    private static void deleteIfAbandoned(Path directory, LastUse use) {
        if (OWN.contains(directory)
                || !Files.isDirectory(directory, NOFOLLOW_LINKS)
                || !Files.isWritable(directory.resolve(MARKER))) {
            return;
        }
        try (var marker = FileChannel.open(directory.resolve(MARKER), READ, WRITE, NOFOLLOW_LINKS)) {
            if (marker.tryLock() != null && hasNotice(marker) && use.apply(directory)) {
                log.info("deleting {}, which a process that has ended left behind", directory);
                delete(directory, marker);
            }
        } catch (IOException | OverlappingFileLockException e) {
            log.warn(
                    "{} may be left over from a process that has ended, but was not deleted: {}",
                    directory,
                    e.toString());
        }
    }

    private static boolean hasNotice(FileChannel marker) throws IOException {
        var content = ByteBuffer.allocate(NOTICE.length() + 1);
        marker.read(content);
        return content.flip().equals(UTF_8.encode(NOTICE));
    }

    /** Deletes the marker last, so that a deletion which is cut short is completed by the next process. */
    private static void delete(Path directory, FileChannel marker) throws IOException {
        var markerFile = directory.resolve(MARKER);
        try (marker;
                var files = Files.list(directory)) {
            for (var file : files.toList()) {
                if (!file.equals(markerFile)) {
                    FileTrees.delete(file);
                }
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        Files.deleteIfExists(markerFile);
        Files.deleteIfExists(directory);
    }

    /** Deletes a directory within this one, if it exists. What cannot be deleted now goes when this one is closed. */
    static void deleteTree(Path directory) {
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            log.warn("{} could not be deleted: {}", directory, e.toString());
        }
    }

    Path path() {
        return path;
    }

    /** Deletes the directory. A failure is only logged, because the job does not depend on it. */
    @Override
    public void close() {
        synchronized (OWN) {
            try {
                delete(path, marker);
            } catch (IOException e) {
                log.warn("{} could not be deleted: {}", path, e.toString());
            }
            OWN.remove(path);
        }
    }
}
