package dev.gyre.raft.engine;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Operations on the folders in which a state on disk has further files. */
public final class Folders {
    private Folders() {}

    /** Deletes the files of a folder whose names begin with a prefix, except for one. */
    public static void deleteAll(Optional<Path> folder, String prefix, String except) throws IOException {
        if (folder.isPresent() && Files.isDirectory(folder.get())) {
            try (var files = Files.newDirectoryStream(folder.get(), prefix + "*")) {
                for (var file : files) {
                    if (!file.endsWith(except)) {
                        Files.deleteIfExists(file);
                    }
                }
            }
        }
    }

    /** Makes the names of a folder's files durable, and the name of the folder itself. */
    public static void sync(Path folder) throws IOException {
        if (File.separatorChar == '/') { // Windows cannot open a folder, and needs no such call
            for (var each : List.of(folder, folder.resolve(".."))) {
                try (var channel = FileChannel.open(each)) {
                    channel.force(true);
                }
            }
        }
    }

    /** Deletes a folder with everything in it, if it exists. */
    public static void deleteTree(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (var files = Files.walk(folder)) {
                for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
