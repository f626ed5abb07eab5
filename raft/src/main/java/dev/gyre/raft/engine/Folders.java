package dev.gyre.raft.engine;

import dev.gyre.core.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        DurableFiles.syncFolder(folder);
        DurableFiles.syncFolder(folder.resolve(".."));
    }
}
