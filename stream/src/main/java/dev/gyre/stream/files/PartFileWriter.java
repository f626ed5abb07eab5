package dev.gyre.stream.files;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The exactly-once file writer, whose files appear when their snapshot is committed.
 *
 * <p>A file has three {@linkplain PartFileNames names} in turn: in progress, prepared and committed. The content is
 * fsynced before the first rename, and the folder after each rename, so a committed file is complete from the moment it
 * appears. The committable is the list of prepared file names.
 */
final class PartFileWriter implements Sink.Writer<Object> {
    private final SinkFileSystem disk;
    private final Path folder;
    private final PartFileNames names;
    private final int worker;
    private final long generation;
    private final PartPublisher publisher;
    private final Utf8LineWriteBuffer lines = new Utf8LineWriteBuffer();
    /** The names of the files that are prepared but not committed, by snapshot. */
    private final TreeMap<Long, String> prepared = new TreeMap<>();

    private @Nullable FileChannel channel;
    /** A failed write, which has lost other records than its own, and which {@code onError} must not skip. */
    private @Nullable StorageException failure;

    private boolean hasCommitted;

    PartFileWriter(OutputFolder output, Sink.Context context, Optional<String> clusterId) {
        this.disk = output.disk();
        this.folder = output.path();
        this.names = output.names();
        this.worker = context.worker();
        this.generation = context.generation();
        this.publisher = new PartPublisher(disk, folder, names, generation, clusterId);
        var restored = new ArrayList<PreparedPart>();
        context.prepared().forEach(committable -> restored.addAll(PreparedPart.parse(committable, folder, names)));
        publisher.deleteLeftovers(false);
        publisher.publish(restored);
    }

    private Path writing() {
        return folder.resolve(names.writing(generation, worker));
    }

    @Override
    public void write(Object value, long time) {
        if (lines.add(value)) {
            writeOut();
        }
    }

    private void writeOut() {
        try {
            SinkFileSystem.change(writing(), "written", () -> {
                if (channel == null) {
                    channel = disk.create(writing());
                }
                disk.write(channel, lines.take());
            });
        } catch (StorageException e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public void flush() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public PendingOutput pendingOutput() {
        return lines.isEmpty() && channel == null && prepared.isEmpty() ? PendingOutput.NONE : PendingOutput.SOME;
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        flush();
        if (!lines.isEmpty()) {
            writeOut();
        }
        var open = channel;
        if (open != null) {
            var name = names.prepared(generation, worker, snapshot);
            requireFree(folder.resolve(names.part(name)));
            SinkFileSystem.change(writing(), "prepared as " + name, () -> {
                disk.force(open);
                channel = null;
                open.close();
                disk.move(writing(), folder.resolve(name));
                disk.forceFolder(folder);
            });
            prepared.put(snapshot, name);
        }
        // Include the files of aborted snapshots, which are committed with this one.
        return prepared.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(prepared.values()));
    }

    /**
     * Fails permanently, before the snapshot can be committed, if the final name is taken. A retry might find the next
     * number free, and mix the output of two runs.
     */
    private void requireFree(Path part) {
        if (Files.exists(part)) {
            var taken = new FileAlreadyExistsException(part.toString());
            taken.initCause(new PermanentFailure(
                    names.prefix(),
                    "is the prefix of files that another run has written to " + folder
                            + "; move the visible files away, or use another folder"));
            throw SinkFileSystem.failure(part, "created", taken);
        }
    }

    @Override
    public void committed(long snapshot) {
        publisher.deleteReplaced();
        var done = prepared.headMap(snapshot, true);
        commit(List.copyOf(done.values()));
        done.clear();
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
        var open = channel;
        channel = null;
        if (open != null) {
            SinkFileSystem.change(writing(), "deleted", () -> {
                open.close();
                disk.delete(writing());
            });
        }
    }
}
