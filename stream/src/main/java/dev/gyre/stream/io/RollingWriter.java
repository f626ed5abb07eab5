package dev.gyre.stream.io;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The exactly-once writer of a {@link FileSink}, whose files stay open across snapshots.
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
final class RollingWriter<T> implements Sink.Writer<T> {
    private static final long NOT_LISTED = Long.MAX_VALUE;

    private final SinkFileSystem disk;
    private final Path folder;
    private final PartFileNames names;
    private final PartLayout<T> layout;
    private final RollingPolicy policy;
    private final SinkEnvironment environment;
    private final int worker;
    private final long generation;
    private final PartPublisher publisher;
    private final OutputFormat.Encoder<? super T> encoder;
    private final byte[] header;
    private final List<FolderLevel.Namer<T>> namers;

    /** The files that are open, or have rolled since the last snapshot, oldest first. */
    private final List<Part> parts = new ArrayList<>();
    /** Those of them that are open, by sub-folder, oldest first. */
    private final LinkedHashMap<String, Part> open = new LinkedHashMap<>();
    /** The other unpublished files, each with the first snapshot that lists it as finished. */
    private final LinkedHashMap<PreparedPart, Long> finished = new LinkedHashMap<>();

    /** The open file of the previous record, which usually takes the next one too. */
    private @Nullable Part current;
    /** A failed write, which has lost other records than its own, and which {@code onError} must not skip. */
    private @Nullable RuntimeException failure;

    private long createdFiles;
    private boolean hasCommitted;

    /** A file that this writer has created. */
    private static final class Part {
        final String subfolder;
        final OpenPart content;
        final long createdNanos;
        String name;
        /** The final path, or null until a snapshot covers the file. */
        @Nullable String target;

        boolean isFinished;

        Part(String subfolder, String name, OpenPart content, long createdNanos) {
            this.subfolder = subfolder;
            this.name = name;
            this.content = content;
            this.createdNanos = createdNanos;
        }
    }

    RollingWriter(
            OutputFolder output,
            PartLayout<T> layout,
            RollingPolicy policy,
            Sink.Context context,
            SinkEnvironment environment) {
        this.disk = output.disk();
        this.folder = output.path();
        this.names = output.names();
        this.layout = layout;
        this.policy = policy;
        this.environment = environment;
        this.worker = context.worker();
        this.generation = context.generation();
        this.publisher = new PartPublisher(disk, folder, names, generation);
        this.encoder = layout.format().newEncoder();
        this.header = layout.format().header();
        this.namers = layout.levels().stream().map(FolderLevel::newNamer).toList();
        var restored = new ArrayList<PreparedPart>();
        context.prepared().forEach(committable -> restored.addAll(PreparedPart.parse(committable, folder, names)));
        if (!environment.isFromSavepoint()) {
            publisher.requireOpenFiles(environment.name(), restored);
        }
        publisher.deleteLeftovers(false);
        for (var part : restored) {
            var name = names.pending(generation, worker, 0, finished.size(), environment.clusterId());
            publisher.fetch(part, name).ifPresent(copy -> finished.put(copy, NOT_LISTED));
        }
        publisher.publish(restored);
    }

    @Override
    public void write(T value, long time) {
        requireIntact();
        var subfolder = subfolderOf(value, time);
        var bytes = encoder.encode(value);
        try {
            var part = current != null && current.subfolder.equals(subfolder) ? current : partIn(subfolder);
            current = part;
            part.content.append(bytes);
            if (part.content.plainBytes() >= policy.bytes()) {
                roll(part);
            }
        } catch (IOException | RuntimeException e) {
            throw failed(e);
        }
    }

    private String subfolderOf(T value, long time) {
        var path = "";
        for (int i = 0; i < namers.size(); i++) {
            var level = namers.get(i).folderOf(value, time);
            path = i == 0 ? level : path + "/" + level;
        }
        return path;
    }

    private Part partIn(String subfolder) throws IOException {
        var part = open.get(subfolder);
        if (part == null) {
            if (open.size() >= policy.openFiles()) {
                roll(open.firstEntry().getValue());
            }
            var name = names.writing(generation, worker, createdFiles++);
            var content = new OpenPart(disk, disk.create(folder.resolve(name)), layout.compression());
            part = new Part(subfolder, name, content, environment.nanoTime());
            parts.add(part);
            open.put(subfolder, part);
            content.append(header);
        }
        return part;
    }

    private void roll(Part part) throws IOException {
        part.content.sync();
        part.content.close();
        part.isFinished = true;
        open.remove(part.subfolder);
        current = null;
    }

    private boolean isOldestDue() {
        return !open.isEmpty()
                && environment.nanoTime() - open.firstEntry().getValue().createdNanos >= policy.ageNanos();
    }

    private RuntimeException failed(Exception e) {
        failure = e instanceof IOException io ? SinkFileSystem.failure(folder, "written to", io) : (RuntimeException) e;
        return failure;
    }

    private void requireIntact() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void flush() {
        requireIntact();
    }

    @Override
    public void completeOutput() {
        requireIntact();
        try {
            for (var part : List.copyOf(open.values())) {
                roll(part);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public PendingOutput pendingOutput() {
        return !finished.isEmpty() || parts.size() > open.size() || isOldestDue()
                ? PendingOutput.SOME
                : PendingOutput.NONE;
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        requireIntact();
        try {
            while (isOldestDue()) {
                roll(open.firstEntry().getValue());
            }
            nameNewParts(snapshot);
            parts.stream()
                    .filter(part -> part.isFinished)
                    .forEach(part -> finished.put(prepared(part, PreparedPart.WHOLE), NOT_LISTED));
            parts.removeIf(part -> part.isFinished);
            finished.replaceAll((part, first) -> Math.min(first, snapshot));
            var committable = new ArrayList<Object>();
            finished.keySet().forEach(part -> committable.add(part.stored()));
            for (var part : parts) {
                committable.add(prepared(part, part.content.sync()).stored());
            }
            return committable.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(committable));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private void nameNewParts(long snapshot) throws IOException {
        int number = 0;
        for (var part : parts) {
            if (part.target == null) {
                String name;
                String target;
                // Names may be taken by this worker before a rescale removed it, or by the job behind a savepoint.
                do {
                    name = names.pending(generation, worker, snapshot, number, environment.clusterId());
                    target = (part.subfolder.isEmpty() ? "" : part.subfolder + "/")
                            + names.part(snapshot, worker, number++)
                            + layout.fullSuffix();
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

    private PreparedPart prepared(Part part, long length) {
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
                part.content.close();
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
