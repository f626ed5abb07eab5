package dev.gyre.stream.io;

import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What can be told of a file without reading it.
 *
 * @param id what the file system calls it, whatever its name; 0 where it tells nothing of the kind
 * @param size in bytes
 * @param modified when, in nanoseconds since 1970
 */
record FileStat(long id, long size, long modified) {
    /** Nothing when the file is not there. */
    static Optional<FileStat> at(Path file) {
        return SinkFileSystem.on(file, "read", () -> {
            try {
                return Optional.of(of(Files.readAttributes(file, BasicFileAttributes.class)));
            } catch (NoSuchFileException | NotDirectoryException e) {
                return Optional.empty();
            }
        });
    }

    static FileStat of(BasicFileAttributes attributes) {
        var modified = attributes.lastModifiedTime().toInstant();
        return new FileStat(
                id(attributes.fileKey()),
                attributes.size(),
                modified.getEpochSecond() * 1_000_000_000 + modified.getNano());
    }

    /** For how long nobody has written to it, by the clock of the machine; zero where its disk belongs to another one whose clock is ahead. */
    Duration quiet() {
        var quiet = Duration.between(Instant.EPOCH.plusNanos(modified), Instant.now());
        return quiet.isNegative() ? Duration.ZERO : quiet;
    }

    private static long id(@Nullable Object key) {
        long id = 0;
        var text = key == null ? "" : key.toString();
        for (int i = 0; i < text.length(); i++) {
            id = 31 * id + text.charAt(i);
        }
        return id;
    }
}
