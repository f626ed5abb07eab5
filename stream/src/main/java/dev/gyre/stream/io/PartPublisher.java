package dev.gyre.stream.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second phase of the commit of both exactly-once file sinks, which gives prepared files their final names. It is
 * idempotent, even if a consumer has removed the result: a prepared file that is missing has been published.
 *
 * <p>A file that was still open at the snapshot may have more bytes than the snapshot covers, and its writer may still
 * be appending on an unreachable node. It is therefore not truncated, but replaced by a copy:
 * <ol>
 *   <li>The covered bytes are copied to {@code <name>.<generation>.copy}.
 *   <li>The original is renamed to {@code <name>.<generation>.replaced}. If several generations try at once, only one
 *       can succeed, and the new name says whose copy counts.
 *   <li>That copy is renamed to the final name, by whichever generation gets there first, and the original is deleted.
 * </ol>
 */
final class PartPublisher {
    private static final Logger log = LoggerFactory.getLogger(PartPublisher.class);

    private static final String COPY = ".copy";
    private static final String REPLACED = ".replaced";

    private final SinkFileSystem disk;
    private final Path folder;
    private final PartFileNames names;
    private final long generation;

    PartPublisher(SinkFileSystem disk, Path folder, PartFileNames names, long generation) {
        this.disk = disk;
        this.folder = folder;
        this.names = names;
        this.generation = generation;
    }

    void publish(List<PreparedPart> parts) {
        for (var part : parts) {
            var target = folder.resolve(part.target());
            SinkFileSystem.change(target, "created from " + part.name(), () -> {
                if (part.length() == PreparedPart.WHOLE) {
                    moveOnce(folder.resolve(part.name()), target);
                } else {
                    replaceByCopy(part);
                    publishCopy(part, target);
                }
            });
        }
        if (!parts.isEmpty()) {
            SinkFileSystem.change(folder, "synced to disk", () -> disk.forceFolder(folder));
        }
    }

    private void replaceByCopy(PreparedPart part) throws IOException {
        var original = folder.resolve(part.name());
        var copy = folder.resolve(part.name() + "." + generation + COPY);
        try (var from = FileChannel.open(original)) {
            try (var to = disk.create(copy)) {
                copy(from, to, part);
                disk.force(to);
            }
            disk.forceFolder(folder);
            disk.move(original, folder.resolve(part.name() + "." + generation + REPLACED));
        } catch (NoSuchFileException e) {
            log.debug("{} has already been replaced", original, e);
        }
    }

    private void copy(FileChannel from, FileChannel to, PreparedPart part) throws IOException {
        var buffer = ByteBuffer.allocate(OpenPart.BUFFER_BYTES);
        for (long left = part.length(); left > 0; ) {
            int read = from.read(buffer.clear().limit((int) Math.min(left, buffer.capacity())));
            if (read < 0) {
                throw new IOException(part.name() + " has " + from.size() + " bytes, but the snapshot covers "
                        + part.length() + "; restore the file from a backup");
            }
            disk.write(to, buffer.flip());
            left -= read;
        }
    }

    private void publishCopy(PreparedPart part, Path target) throws IOException {
        for (var name : disk.list(folder)) {
            if (name.startsWith(part.name() + ".") && name.endsWith(REPLACED)) {
                // Each step must be durable before the next, or a power failure could bring the original back.
                disk.forceFolder(folder);
                moveOnce(folder.resolve(name.substring(0, name.length() - REPLACED.length()) + COPY), target);
                disk.forceFolder(folder);
                disk.delete(folder.resolve(name));
            }
        }
    }

    private void moveOnce(Path from, Path target) throws IOException {
        var parent = Objects.requireNonNull(target.getParent());
        boolean isInSubfolder = !parent.equals(folder);
        if (isInSubfolder && Files.exists(from)) {
            SinkFileSystem.makeFolder(parent);
        }
        try {
            disk.move(from, target);
        } catch (NoSuchFileException e) {
            if (Files.exists(from)) {
                throw e; // a consumer has just removed the sub-folder
            }
            // The file was durable before it entered a snapshot, so it must have been committed already, and a consumer
            // may have moved it away. The folder may still need its fsync.
            log.debug("{} has already been committed from {}", target, from, e);
        }
        if (isInSubfolder && Files.exists(parent)) {
            disk.forceFolder(parent);
        }
    }

    /**
     * Deletes the uncommitted files of earlier generations. Those in progress belong to no snapshot. A prepared one may
     * be in the restored snapshot, waiting for another writer to open, so it may be deleted only after this generation's
     * first committed snapshot.
     */
    void deleteLeftovers(boolean isPreparedToo) {
        for (var name : SinkFileSystem.on(folder, "listed", () -> disk.list(folder))) {
            if (names.isLeftover(name, generation, isPreparedToo)) {
                log.debug("Deleting {}, which an earlier generation left uncommitted", folder.resolve(name));
                SinkFileSystem.change(folder.resolve(name), "deleted", () -> disk.delete(folder.resolve(name)));
            }
        }
    }
}
