package dev.gyre.examples.released;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Folders that releases have left, packed: git keeps no empty folders and no permissions, a log has many zeros, and tests change what they open. */
public final class Archive {
    private static final FileTime SAME_TIME = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

    private Archive() {}

    /** Returns the folders with stored data, oldest first. Each is named after the number of its format. */
    public static List<Path> releases() throws IOException, URISyntaxException {
        var all = Path.of(
                Objects.requireNonNull(Archive.class.getResource("/released")).toURI());
        try (var folders = Files.list(all)) {
            return folders.sorted(Comparator.comparingInt(
                            folder -> Integer.parseInt(folder.getFileName().toString())))
                    .toList();
        }
    }

    /** Makes one file of a folder. */
    public static void pack(Path folder, Path archive) throws IOException {
        try (var out = new ZipOutputStream(Files.newOutputStream(archive));
                var files = Files.walk(folder)) {
            for (var file : files.filter(file -> !file.equals(folder)).sorted().toList()) {
                boolean isFolder = Files.isDirectory(file);
                var entry = new ZipEntry(folder.relativize(file) + (isFolder ? "/" : ""));
                entry.setLastModifiedTime(SAME_TIME);
                out.putNextEntry(entry);
                if (!isFolder) {
                    Files.copy(file, out);
                }
            }
        }
    }

    /** Makes the folder anew, below one of the test's own. */
    public static Path unpack(Path archive, Path into) throws IOException {
        try (var in = new ZipInputStream(Files.newInputStream(archive))) {
            for (var entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                var file = into.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(in, file);
                }
            }
        }
        return into;
    }
}
