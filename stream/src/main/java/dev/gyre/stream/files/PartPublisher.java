package dev.gyre.stream.files;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.PermanentFailure;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.slf4j.Logger;

/**
 * The second phase of the commit of a {@link FolderParts}, which gives prepared files their final names. It is
 * idempotent, even if a consumer has removed the result.
 *
 * <p>A restored file may have been open at the snapshot. It may then have more bytes than the snapshot covers, and its writer may still
 * be appending on an unreachable node. It is therefore not truncated, but replaced by a copy:
 * <ol>
 *   <li>The covered bytes are copied to {@code <name>.<generation>.copy}.
 *   <li>The original is renamed to {@code <name>.<generation>.replaced}. If several generations try at once, only one
 *       can succeed, and the new name says whose copy counts.
 *   <li>That copy is renamed to the final name, by whichever generation gets there first.
 * </ol>
 *
 * <p>The renamed original is kept until a later snapshot is committed, and is then replaced by a {@linkplain PublicationMarks mark}. A
 * writer marks a file of its own before it publishes it. The folder therefore has a trace of each file that a snapshot lists with
 * its length, and a folder without one has lost it. If the marks have been deleted, the published file itself is the trace, for as long
 * as no consumer has removed it.
 */
final class PartPublisher {
    private static final Logger log = SafeLogger.of(PartPublisher.class);

    private static final String COPY = ".copy";
    private static final String REPLACED = ".replaced";

    private final SinkFileSystem disk;
    private final Path folder;
    private final PartFileNames names;
    private final long generation;
    private final Optional<String> clusterId;
    private final PublicationMarks marks;

    /** The originals whose copies this publisher has published. */
    private final List<String> replacedOriginals = new ArrayList<>();

    PartPublisher(
            SinkFileSystem disk,
            Path folder,
            PartFileNames names,
            long generation,
            Optional<String> clusterId,
            String writer) {
        this.disk = disk;
        this.folder = folder;
        this.names = names;
        this.generation = generation;
        this.clusterId = clusterId;
        this.marks = new PublicationMarks(disk, folder, names, writer);
    }

    /**
     * Checks that the files which are listed with a length exist, or have been published.
     *
     * @throws PermanentFailure if one does not, as in an empty volume
     */
    void requireFiles(String sink, List<PreparedPart> parts) {
        for (var part : parts) {
            // A listing can miss both the old and the new name of a mark that is being replaced, so it is repeated.
            if (part.length() != PreparedPart.WHOLE
                    && !hasTrace(sink, part)
                    && !hasTrace(sink, part)
                    && !isPublishedIn(folder, part)
                    && !isPublishedIn(part.folder(), part)) {
                throw new PermanentFailure(
                        sink,
                        "has lost " + part.length() + " bytes of output, or the record that they were published as "
                                + part.target() + ": the file " + part.name() + " of its snapshot is not in "
                                + (part.folder().equals(folder) ? folder : part.folder() + ", nor in " + folder)
                                + ". Mount that folder again, or copy its hidden files. If the job has run since this"
                                + " snapshot, or from an older one, resume the last snapshot of that run. To continue"
                                + " without it, create the empty file " + part.name() + PublicationMarks.MARK
                                + ", or give the sink a new name and call flow.dropState(\"" + sink + "\")");
            }
        }
    }

    /** Returns whether the final name has the bytes that the snapshot covers. Another run may have written others under it. */
    private static boolean isPublishedIn(Path where, PreparedPart part) {
        var target = where.resolve(part.target());
        return part.checksum() != RunningChecksum.UNKNOWN
                && SinkFileSystem.on(target, "read", () -> {
                    try (var in = new CheckedInputStream(
                            new BufferedInputStream(Files.newInputStream(target)), new CRC32C())) {
                        return in.skip(part.length()) == part.length()
                                && in.getChecksum().getValue() == part.checksum();
                    } catch (NoSuchFileException e) {
                        return false;
                    }
                });
    }

    private boolean hasTrace(String sink, PreparedPart part) {
        return hasTrace(sink, folder, part) || (!part.folder().equals(folder) && hasTrace(sink, part.folder(), part));
    }

    /**
     * Looks in the order of the renames, which an earlier generation may be making. All runs from one savepoint use the same
     * final names, so those count only for a file without a serial and without a cluster id, whose mark may be gone.
     *
     * @throws PermanentFailure if only a part of the bytes has been published
     */
    private boolean hasTrace(String sink, Path where, PreparedPart part) {
        if (Files.exists(where.resolve(part.name()))) {
            return true;
        }
        return Files.isDirectory(where)
                && SinkFileSystem.on(where, "listed", () -> {
                    var listing = disk.list(where);
                    var cut = PublicationMarks.cut(listing, part);
                    if (cut.isPresent()) {
                        throw new PermanentFailure(
                                sink,
                                "has lost " + (part.length() - cut.get().number()) + " bytes of output: a run from an"
                                        + " older snapshot has published only the beginning of " + part.target()
                                        + ". Resume the last snapshot of that run. To continue without them, delete "
                                        + where.resolve(cut.get().name()));
                    }
                    var serial = names.serial(part.name());
                    return replaced(listing, part).isPresent()
                            || (serial.isPresent()
                                    ? serial.get().number()
                                            <= PublicationMarks.highWater(
                                                    listing, serial.get().writer())
                                    : clusterId.isEmpty() && hasAtLeast(where.resolve(part.target()), part.length()));
                });
    }

    private static boolean hasAtLeast(Path file, long bytes) throws IOException {
        try {
            return Files.size(file) >= bytes;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Deletes the originals of the copies that have been published so far. Call this when another snapshot is committed. */
    void deleteReplaced() {
        retire(replacedOriginals);
        replacedOriginals.clear();
    }

    /** Replaces the traces of published files, which are renamed originals or marks, by as few marks as possible. */
    private void retire(List<String> traces) {
        var originals = traces.stream()
                .filter(name -> PublicationMarks.markedFile(name).isEmpty())
                .toList();
        marks.mark(originals.stream().map(PartFileNames::preparedFile).toList());
        originals.forEach(this::delete);
        marks.compact(traces.stream().map(PartFileNames::preparedFile).toList());
    }

    private void delete(String name) {
        var file = folder.resolve(name);
        SinkFileSystem.change(file, "deleted", () -> disk.delete(file));
    }

    /** Leaves durable marks for files that are about to be published. */
    void mark(List<PreparedPart> parts) {
        marks.mark(parts.stream().map(PreparedPart::name).toList());
    }

    /** Compacts the marks of files that have been published. */
    void compactMarks(List<PreparedPart> parts) {
        marks.compact(parts.stream().map(PreparedPart::name).toList());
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
        try {
            copy(original, part.length(), folder.resolve(part.name() + "." + generation + COPY));
            if (Files.size(original) > part.length()) {
                marks.markAsCut(part.name(), part.length());
            }
            disk.move(original, folder.resolve(part.name() + "." + generation + REPLACED));
        } catch (NoSuchFileException e) {
            log.debug("{} has already been replaced", original, e);
        }
    }

    /** Creates a durable copy of the bytes of {@code original} that a snapshot covers. */
    private void copy(Path original, long length, Path copy) throws IOException {
        long size = Files.size(original);
        if (size < length) {
            throw truncated(original, size, length);
        }
        try (var from = FileChannel.open(original);
                var to = disk.create(copy)) {
            var buffer = ByteBuffer.allocate(OpenPart.BUFFER_BYTES);
            for (long left = length == PreparedPart.WHOLE ? size : length; left > 0; ) {
                int read = from.read(buffer.clear().limit((int) Math.min(left, buffer.capacity())));
                if (read < 0) {
                    throw truncated(original, from.size(), length);
                }
                disk.write(to, buffer.flip());
                left -= read;
            }
            disk.force(to);
        }
        disk.forceFolder(folder);
    }

    private static IOException truncated(Path file, long size, long length) {
        return new IOException(file + " has " + size + " bytes, but the snapshot covers " + length
                + "; restore the file from a backup");
    }

    private void publishCopy(PreparedPart part, Path target) throws IOException {
        var replaced = replaced(folder, part);
        if (replaced.isPresent()) {
            // Each step must be durable before the next, or a power failure could bring the original back.
            disk.forceFolder(folder);
            moveOnce(folder.resolve(replaced.get() + COPY), target);
            disk.forceFolder(folder);
            if (!names.isPendingOfAnother(part.name(), clusterId)) { // the job behind a savepoint may still resume
                replacedOriginals.add(replaced.get() + REPLACED);
            }
        }
    }

    /** Returns {@code <name>.<generation>} if a generation has replaced the file in {@code where} by its copy. */
    private Optional<String> replaced(Path where, PreparedPart part) throws IOException {
        return replaced(disk.list(where), part);
    }

    private static Optional<String> replaced(List<String> listing, PreparedPart part) {
        return listing.stream()
                .filter(name -> name.startsWith(part.name() + ".") && name.endsWith(REPLACED))
                .map(name -> name.substring(0, name.length() - REPLACED.length()))
                .findFirst();
    }

    /**
     * Copies a file that is still hidden in the sink's previous folder to the hidden {@code name} in this one. The
     * previous folder is only read, because the job behind a savepoint may still be using it.
     *
     * @return the copy, or empty if the file has been published or is in this folder
     */
    Optional<PreparedPart> fetch(PreparedPart part, String name) {
        if (part.folder().equals(folder) || !Files.isDirectory(part.folder())) {
            return Optional.empty();
        }
        return SinkFileSystem.on(part.folder().resolve(part.name()), "copied to " + folder, () -> {
            // This folder comes first, since both paths may lead to it and an earlier generation may be publishing
            // there.
            if (unpublished(folder, part).isPresent()) {
                return Optional.empty();
            }
            var left = unpublished(part.folder(), part);
            if (left.isEmpty()) {
                return Optional.empty();
            }
            var target = folder.resolve(part.target());
            if (Files.exists(target)) {
                requireSameContent(left.get(), target, part.length());
                return Optional.empty();
            }
            copy(left.get(), part.length(), folder.resolve(name));
            log.info("{} was left unpublished, and appears as {}", left.get(), target);
            return Optional.of(
                    new PreparedPart(folder, name, part.target(), Files.size(folder.resolve(name)), part.checksum()));
        });
    }

    /** Checks that {@code target} has the bytes of {@code hidden} that a snapshot covers, and is not another run's file. */
    private static void requireSameContent(Path hidden, Path target, long length) throws IOException {
        long mismatch = Files.mismatch(hidden, target);
        if (mismatch >= 0 && (length == PreparedPart.WHOLE || mismatch < length)) {
            throw SinkFileSystem.failure(
                    target, "created from " + hidden, new FileAlreadyExistsException(target.toString()));
        }
    }

    /** Returns the hidden file in {@code where} that holds the bytes of {@code part}. */
    private Optional<Path> unpublished(Path where, PreparedPart part) throws IOException {
        var original = where.resolve(part.name());
        return Files.exists(original)
                ? Optional.of(original)
                : replaced(where, part).map(name -> where.resolve(name + COPY)).filter(Files::exists);
    }

    private void moveOnce(Path from, Path target) throws IOException {
        var parent = Objects.requireNonNull(target.getParent());
        boolean isInSubfolder = !parent.equals(folder);
        if (isInSubfolder && Files.exists(from)) {
            disk.makeFolder(parent);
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
     *
     * <p>The prepared files of another cluster stay, because it may resume. Without a cluster id, any prepared file may be
     * another job's, so all of them stay.
     */
    void deleteLeftovers(boolean isPreparedToo) {
        var leftovers = SinkFileSystem.on(folder, "listed", () -> disk.list(folder)).stream()
                .filter(name -> {
                    var file = PublicationMarks.markedFile(name).orElse(name);
                    return names.isLeftover(file, generation, isPreparedToo && clusterId.isPresent())
                            && !names.isPendingOfAnother(file, clusterId);
                })
                .toList();
        var traces = new ArrayList<String>();
        // In reverse, a mark precedes its file. It must not outlast a file that was never published.
        for (var name : leftovers.reversed()) {
            if (name.endsWith(REPLACED) && !Files.exists(folder.resolve(PartFileNames.preparedFile(name)))) {
                traces.add(name);
            } else {
                log.debug("Deleting {}, which an earlier generation left uncommitted", folder.resolve(name));
                delete(name);
            }
        }
        retire(traces);
    }
}
