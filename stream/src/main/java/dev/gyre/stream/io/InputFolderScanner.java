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

/** A folder with text files: lists them, and finds one that has got another name. For any thread. */
final class InputFolderScanner {
    /** How often a file that was only renamed is left out of the list: so whoever reads it under its old name looks for it first, and tells. */
    private static final int ROUNDS_TO_NOTICE = 2;

    private static final int MAX_WARNINGS = 20;

    private static final Logger log = LoggerFactory.getLogger(InputFolderScanner.class);

    private final Path path;
    private final TreeSet<Path> passedOver = new TreeSet<>();
    private SortedMap<String, FileStat> last = new TreeMap<>();
    /** Files that have got another name, and how often they are still left out. */
    private final TreeMap<Long, Integer> renamed = new TreeMap<>();

    private TreeMap<Long, Path> byId = new TreeMap<>();
    private long indexed = Long.MIN_VALUE;

    InputFolderScanner(Path path) {
        this.path = path;
    }

    /** The names of all files that are {@linkplain #isRead read}. */
    List<String> names() {
        return List.copyOf(files(true).keySet());
    }

    /** As {@link #names}, for who asks again and again: without those that had another name when it was asked last, at first. */
    synchronized List<String> newNames() {
        var now = files(true);
        last.forEach((name, before) -> {
            var here = now.get(name);
            if (before.id() != 0 && (here == null || here.id() != before.id())) {
                renamed.put(before.id(), ROUNDS_TO_NOTICE);
            }
        });
        var names = new ArrayList<String>();
        var left = new TreeSet<Long>();
        now.forEach((name, look) -> {
            if (last.containsKey(name) || !renamed.containsKey(look.id())) {
                names.add(name);
            } else {
                left.add(look.id());
            }
        });
        renamed.keySet().retainAll(left);
        renamed.replaceAll((id, rounds) -> rounds - 1);
        renamed.values().removeIf(rounds -> rounds == 0);
        now.keySet().retainAll(names);
        last = now;
        return names;
    }

    /** @param areAllRead whether each file is input, so that none may be left out */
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
                        warnOf(file, attributes);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                    if (e instanceof NoSuchFileException && !file.equals(path)) {
                        return FileVisitResult.CONTINUE; // it has gone meanwhile
                    }
                    throw e;
                }
            });
            return files;
        });
    }

    /** What is passed over may be input that the user counts on. */
    private synchronized void warnOf(Path entry, BasicFileAttributes attributes) {
        if (passedOver.size() < MAX_WARNINGS && passedOver.add(entry)) {
            var why = attributes.isDirectory()
                    ? "it is a folder; give it a source of its own if it has input"
                    : attributes.isSymbolicLink() ? "it is a link that leads nowhere" : "it is a pipe or a device";
            log.warn("{} is not read: {}", entry, why);
        }
    }

    /** Returns false if the bytes of a file's name are not text in the JVM's locale, so that the name leads nowhere. */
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
                        + ": rename the file, or start Java in a locale that fits, such as LC_ALL=C.UTF-8");
    }

    /** Hidden files are not, nor are the copies that editors leave beside a file: its lines would count twice. */
    private static boolean isRead(String name) {
        boolean isCopy = name.endsWith("~") || name.startsWith("~$") || (name.startsWith("#") && name.endsWith("#"));
        return !name.startsWith(".") && !isCopy;
    }

    /** The file that the file system calls so, under whatever name it is here now. */
    synchronized Optional<Path> find(long id) {
        if (id == 0) {
            return Optional.empty();
        }
        long modified = FileStat.at(path).map(FileStat::modified).orElse(Long.MIN_VALUE);
        if (modified != indexed) {
            byId = new TreeMap<>();
            files(false).forEach((name, look) -> byId.put(look.id(), path.resolve(name)));
            indexed = modified;
        }
        return Optional.ofNullable(byId.get(id));
    }

    /** Another file whose name begins as that of a file that is rotated, and that was written later than one that was rotated: nobody has read it. */
    Optional<Path> laterThan(Path rotated, Path name) {
        var files = files(false);
        var look = files.get(TextFiles.name(rotated));
        return files.entrySet().stream()
                .filter(file -> file.getKey().startsWith(TextFiles.name(name)))
                .filter(file -> !file.getKey().equals(TextFiles.name(name)))
                .filter(file -> look != null && file.getValue().modified() > look.modified())
                .map(file -> path.resolve(file.getKey()))
                .findFirst();
    }
}
