package dev.gyre.stream.files;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.io.FileSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The files of one writer of a {@link FileSink} in a folder, to which it appends directly.
 *
 * <p>All unpublished files are hidden in the sink's folder itself, whatever their final sub-folder. The first snapshot
 * that covers a file gives it its {@linkplain PartFileNames names}. The committable lists every unpublished file, and
 * for an open one the length that is durable. A finished file is published with the first committed snapshot that lists
 * it as finished.
 *
 * <p>No writer continues the file of another. After a recovery or a rescale, the {@link PartPublisher} publishes the
 * bytes that the snapshot covers, so neither the old writer nor a changed format can affect a file. A file that was left
 * in another folder is copied, and from then on counts as this writer's output: nothing else would tell the next
 * generation that it has been published.
 */
public final class FolderParts implements PartStore {
    private static final long NOT_LISTED = Long.MAX_VALUE;

    private final SinkFileSystem disk;
    private final Path folder;
    private final PartFileNames names;
    private final String suffix;

    /**
     * The part of a hidden name that differs between jobs. It is the cluster's id, or is derived from the folder and the
     * worker's clock, which unlike a random number keeps a simulation repeatable.
     */
    private final String owner;

    private final int worker;
    private final long generation;
    private final PartPublisher publisher;

    /** The files that are open, or have been finished since the last snapshot, oldest first. */
    private final List<HiddenFile> parts = new ArrayList<>();

    /** The other unpublished files, each with the first snapshot that lists it as finished. */
    private final LinkedHashMap<PreparedPart, Long> finished = new LinkedHashMap<>();

    private int openFiles;
    private long createdFiles;
    private boolean hasCommitted;

    /** A file that this writer has created. */
    private final class HiddenFile implements Part {
        final String subfolder;
        final FileChannel channel;
        String name;

        /** The final path, or null until a snapshot covers the file. */
        @Nullable String target;

        boolean isFinished;
        long length;
        long syncedLength;

        HiddenFile(String subfolder, String name) throws IOException {
            this.subfolder = subfolder;
            this.name = name;
            this.channel = disk.create(folder.resolve(name));
        }

        @Override
        public void append(byte[] bytes, int offset, int count) throws IOException {
            disk.write(channel, ByteBuffer.wrap(bytes, offset, count));
            length += count;
        }

        /** Makes the content durable, and returns its length. */
        long sync() throws IOException {
            if (syncedLength < length) {
                disk.force(channel);
                syncedLength = length;
            }
            return length;
        }

        @Override
        public void finish() throws IOException {
            sync();
            channel.close();
            isFinished = true;
            openFiles--;
        }
    }

    public FolderParts(OutputFolder output, String suffix, Sink.Context context, SinkEnvironment environment) {
        this.disk = output.disk();
        this.folder = output.path();
        this.names = output.names();
        this.suffix = suffix;
        this.owner = environment
                .clusterId()
                .orElseGet(() -> HexFormat.of()
                        .toHexDigits(environment.nanoTime() ^ folder.toString().hashCode()));
        this.worker = context.worker();
        this.generation = context.generation();
        this.publisher = new PartPublisher(disk, folder, names, generation, environment.clusterId());
        var restored = new ArrayList<PreparedPart>();
        context.prepared().forEach(committable -> restored.addAll(PreparedPart.parse(committable, folder, names)));
        if (!environment.isFromSavepoint()) {
            publisher.requireOpenFiles(environment.name(), restored);
        }
        publisher.deleteLeftovers(false);
        for (var part : restored) {
            var name = names.pending(generation, worker, 0, finished.size(), owner);
            publisher.fetch(part, name).ifPresent(copy -> finished.put(copy, NOT_LISTED));
        }
        publisher.publish(restored);
    }

    @Override
    public Part create(String subfolder) throws IOException {
        var part = new HiddenFile(subfolder, names.writing(generation, worker, createdFiles++));
        parts.add(part);
        openFiles++;
        return part;
    }

    @Override
    public PendingOutput pendingOutput() {
        return !finished.isEmpty() || parts.size() > openFiles ? PendingOutput.SOME : PendingOutput.NONE;
    }

    @Override
    public Optional<Object> prepare(long snapshot) throws IOException {
        nameNewParts(snapshot);
        parts.stream()
                .filter(part -> part.isFinished)
                .forEach(part -> finished.put(prepared(part, PreparedPart.WHOLE), NOT_LISTED));
        parts.removeIf(part -> part.isFinished);
        finished.replaceAll((part, first) -> Math.min(first, snapshot));
        var committable = new ArrayList<Object>();
        finished.keySet().forEach(part -> committable.add(part.stored()));
        for (var part : parts) {
            committable.add(prepared(part, part.sync()).stored());
        }
        return committable.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(committable));
    }

    private void nameNewParts(long snapshot) throws IOException {
        int number = 0;
        for (var part : parts) {
            if (part.target == null) {
                String name;
                String target;
                // Names may be taken by this worker before a rescale removed it, or by the job behind a savepoint.
                do {
                    name = names.pending(generation, worker, snapshot, number, owner);
                    target = (part.subfolder.isEmpty() ? "" : part.subfolder + "/")
                            + names.part(snapshot, worker, number++)
                            + suffix;
                } while (Files.exists(folder.resolve(name)) || Files.exists(folder.resolve(target)));
                disk.move(folder.resolve(part.name), folder.resolve(name));
                part.name = name;
                part.target = target;
            }
        }
        if (number > 0) {
            disk.forceFolder(folder);
        }
    }

    private PreparedPart prepared(HiddenFile part, long length) {
        return new PreparedPart(folder, part.name, Objects.requireNonNull(part.target), length);
    }

    @Override
    public void committed(long snapshot) {
        var due = finished.entrySet().stream()
                .filter(entry -> entry.getValue() <= snapshot)
                .map(Map.Entry::getKey)
                .toList();
        publisher.deleteReplaced();
        publisher.publish(due);
        due.forEach(finished::remove);
        if (!hasCommitted) {
            hasCommitted = true;
            publisher.deleteLeftovers(true);
        }
    }

    @Override
    public void commit(Object preparedElsewhere) {
        publisher.publish(PreparedPart.parse(preparedElsewhere, folder, names));
    }

    @Override
    public void close() {
        StorageException first = null;
        for (var part : parts) {
            try {
                part.channel.close();
                if (part.target == null) {
                    disk.delete(folder.resolve(part.name));
                }
            } catch (IOException e) {
                if (first == null) {
                    first = SinkFileSystem.failure(folder.resolve(part.name), "closed", e);
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
