package dev.gyre.core.host;

import dev.gyre.core.Storage;
import dev.gyre.core.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An empty file that tells a node's next process that a sync has failed.
 *
 * <p>Linux keeps pages that it could not write in its cache, and regards them as clean. The next process would read
 * them, sync them without an error, and still lose them in a power loss. It therefore writes them again first. It does
 * so for all files, because the affected one may have been renamed.
 *
 * <p>The mark itself needs no sync: whatever loses it also empties the cache.
 */
final class FailedSyncMark {
    /** The leading dot keeps the name from colliding with a file of the node. */
    static final String NAME = ".sync-failed";

    private static final int CHUNK_BYTES = 1 << 20;

    private FailedSyncMark() {}

    static void set(Path folder) throws IOException {
        DirectoryStorage.openChannel(folder.resolve(NAME)).close();
    }

    /** If a folder is marked, makes all that can be read from it durable and removes the mark. Requires its lock. */
    static void repair(Path folder) throws IOException {
        var mark = folder.resolve(NAME);
        if (!Files.exists(mark)) {
            return;
        }
        try (var files = Files.list(folder)) {
            for (var file : files.toList()) {
                if (Files.isRegularFile(file) && file.getFileName().toString().matches(Storage.NAME_PATTERN)) {
                    rewrite(file);
                }
            }
        }
        DurableFiles.syncFolder(folder);
        Files.delete(mark);
    }

    /** Overwrites a file with its own bytes, so that a crash in between harms nothing that was durable. */
    private static void rewrite(Path file) throws IOException {
        try (var channel = DirectoryStorage.openChannel(file)) {
            var chunk = ByteBuffer.allocate(CHUNK_BYTES);
            long position = 0;
            while (channel.read(chunk.clear(), position) > 0) {
                position += channel.write(chunk.flip(), position);
            }
            channel.force(true);
        }
    }
}
