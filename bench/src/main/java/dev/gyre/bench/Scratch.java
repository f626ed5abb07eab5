package dev.gyre.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A temporary directory for logs and stores, deleted on close. Also reports the type of its file system. */
public final class Scratch implements AutoCloseable {
    private static final Set<String> NO_DISKS = Set.of("tmpfs", "ramfs", "devtmpfs");

    private final Path dir;
    private int next;

    /** A new folder among the temporary files. */
    public Scratch() throws IOException {
        this(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** A new folder below another. */
    public Scratch(Path parent) throws IOException {
        dir = Files.createTempDirectory(Files.createDirectories(parent), "gyre-bench-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close)); // Ctrl-C leaves no gigabytes behind
    }

    /** The folder. */
    public Path dir() {
        return dir;
    }

    /** A new name in the folder. */
    public Path next() {
        return dir.resolve(Integer.toString(next++));
    }

    /** What it is on. */
    public String fileSystem() throws IOException {
        var store = Files.getFileStore(dir);
        return store.type() + " (" + store.name() + ")";
    }

    /** Whether that is a disk. */
    public boolean isDisk() throws IOException {
        return !NO_DISKS.contains(Files.getFileStore(dir).type());
    }

    /** Deletes a folder and all that is in it. An engine that is shutting down may delete parts of it at the same time. */
    public static void delete(Path path) {
        try {
            Files.walkFileTree(path, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.deleteIfExists(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    return failure instanceof NoSuchFileException
                            ? FileVisitResult.CONTINUE
                            : super.visitFileFailed(file, failure);
                }

                @Override
                public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
                        throws IOException {
                    var result = super.postVisitDirectory(folder, failure);
                    Files.deleteIfExists(folder);
                    return result;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        delete(dir);
    }
}
