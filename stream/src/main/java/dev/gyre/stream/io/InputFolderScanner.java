package dev.gyre.stream.io;

import dev.gyre.core.StorageException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the input files of a folder, and finds files that have been renamed. This class is thread-safe. */
final class InputFolderScanner {
    /**
     * The number of listings from which a renamed file is withheld. This gives the reader of its old name time to
     * detect the rename and fail, before the file is read a second time under its new name.
     */
    private static final int ROUNDS_TO_NOTICE = 2;

    private static final int MAX_WARNINGS = 20;

    private static final Logger log = LoggerFactory.getLogger(InputFolderScanner.class);

    private final Path path;
    private final TreeSet<Path> warnedAbout = new TreeSet<>();
    private SortedMap<String, FileStat> lastListing = new TreeMap<>();
    /** For the id of each renamed file, the number of listings from which it is still withheld. */
    private final TreeMap<Long, Integer> renamed = new TreeMap<>();

    private TreeMap<Long, Path> byId = new TreeMap<>();
    private long indexed = Long.MIN_VALUE;

    InputFolderScanner(Path path) {
        this.path = path;
    }

    Path path() {
        return path;
    }

    /** Returns the names of all {@linkplain #isRead input files}. */
    List<String> names() {
        return List.copyOf(files(true).keySet());
    }

    /** Returns the names of the input files for periodic discovery, withholding those that were just renamed. */
    synchronized List<String> newNames() {
        var now = files(true);
        lastListing.forEach((name, before) -> {
            var here = now.get(name);
            if (before.id() != 0 && (here == null || here.id() != before.id())) {
                renamed.put(before.id(), ROUNDS_TO_NOTICE);
            }
        });
        var names = new ArrayList<String>();
        var left = new TreeSet<Long>();
        now.forEach((name, stat) -> {
            if (lastListing.containsKey(name) || !renamed.containsKey(stat.id())) {
                names.add(name);
            } else {
                left.add(stat.id());
            }
        });
        renamed.keySet().retainAll(left);
        renamed.replaceAll((id, rounds) -> rounds - 1);
        renamed.values().removeIf(rounds -> rounds == 0);
        now.keySet().retainAll(names);
        lastListing = now;
        return names;
    }

    /**
     * Lists the input files.
     *
     * @param areAllRead whether the whole folder is input, so that an entry that is skipped must be reported
     */
    private SortedMap<String, FileStat> files(boolean areAllRead) {
        return SinkFileSystem.<SortedMap<String, FileStat>>on(path, "read", () -> {
            if (!Files.isDirectory(path)) {
                throw Files.exists(path)
                        ? new NotDirectoryException(path.toString())
                        : new NoSuchFileException(path.toString());
            }
            var files = new TreeMap<String, FileStat>();
            Files.walkFileTree(path, EnumSet.of(FileVisitOption.FOLLOW_LINKS), 1, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    var name = TextFiles.name(file);
                    boolean isInput = attributes.isRegularFile() && isRead(name);
                    if (isInput && isFoundBy(name, file)) {
                        files.put(name, FileStat.of(attributes));
                    } else if (isInput && areAllRead) {
                        throw unreadableName(file);
                    } else if (areAllRead && isRead(name)) {
                        warnAbout(file, attributes);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                    if (e instanceof NoSuchFileException && !file.equals(path)) {
                        return FileVisitResult.CONTINUE; // deleted during the listing
                    }
                    throw e;
                }
            });
            return files;
        });
    }

    /** Warns once about an entry that is skipped, because the user may expect it to be read. */
    private synchronized void warnAbout(Path entry, BasicFileAttributes attributes) {
        if (warnedAbout.size() < MAX_WARNINGS && warnedAbout.add(entry)) {
            var why = attributes.isDirectory()
                    ? "it is a folder; add a separate source to read it"
                    : attributes.isSymbolicLink() ? "it is a broken symbolic link" : "it is a pipe or a device";
            log.warn("{} is not read: {}", entry, why);
        }
    }

    /** Returns false if the file's name cannot be decoded in the JVM's locale, so that it cannot be opened by name. */
    private static boolean isFoundBy(String name, Path file) {
        try {
            return file.resolveSibling(name).equals(file);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static StorageException unreadableName(Path file) {
        return new StorageException(
                StorageException.Kind.CORRUPT,
                file + " has a name that is not valid in the charset of the locale, "
                        + System.getProperty("native.encoding")
                        + ": rename the file, or start Java in a matching locale, such as LC_ALL=C.UTF-8");
    }

    /** Returns false for hidden files, and for editors' backup files, whose lines would be duplicates. */
    private static boolean isRead(String name) {
        boolean isCopy = name.endsWith("~") || name.startsWith("~$") || (name.startsWith("#") && name.endsWith("#"));
        return !name.startsWith(".") && !isCopy;
    }

    /** Returns the current path of the file with the given id, if it is in this folder. */
    synchronized Optional<Path> find(long id) {
        if (id == 0) {
            return Optional.empty();
        }
        long modified = FileStat.at(path).map(FileStat::modified).orElse(Long.MIN_VALUE);
        if (modified != indexed) {
            byId = new TreeMap<>();
            files(false).forEach((name, stat) -> byId.put(stat.id(), path.resolve(name)));
            indexed = modified;
        }
        return Optional.ofNullable(byId.get(id));
    }

    /**
     * Returns a file that would be skipped after a rotation: one whose name starts with the log's {@code name}, and
     * that was modified later than {@code rotated}.
     */
    Optional<Path> laterThan(Path rotated, Path name) {
        var files = files(false);
        var stat = files.get(TextFiles.name(rotated));
        return files.entrySet().stream()
                .filter(file -> file.getKey().startsWith(TextFiles.name(name)))
                .filter(file -> !file.getKey().equals(TextFiles.name(name)))
                .filter(file -> stat != null && file.getValue().modified() > stat.modified())
                .map(file -> path.resolve(file.getKey()))
                .findFirst();
    }
}
