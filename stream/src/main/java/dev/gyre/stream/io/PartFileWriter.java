package dev.gyre.stream.io;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes lines to files that show themselves when their snapshot is committed.
 *
 * <p>A file goes through three names ({@link PartFileNames}): <em>writing</em> until a snapshot is prepared; <em>prepared</em> until it is committed; then it is a
 * part. Each is reached by one rename, behind a force of what is in the file, and followed by a force of the folder. A part is complete from its first moment.
 *
 * <p>What is left by older generations: files in writing belong to nobody, and are deleted when a writer opens. Of those that are prepared, some may
 * be another writer's, which has yet to open and commit them; they are deleted with the first snapshot of this generation that is committed, since by then every
 * writer has opened. Files of later generations are never touched.
 */
final class PartFileWriter implements Sink.Writer<Object> {
    private static final Logger log = LoggerFactory.getLogger(PartFileWriter.class);

    private final SinkFileSystem disk;
    private final Path folder;
    private final PartFileNames names;
    private final int worker;
    private final long generation;
    private final Utf8LineWriteBuffer lines = new Utf8LineWriteBuffer();
    /** What is prepared and not committed, by snapshot. */
    private final TreeMap<Long, String> prepared = new TreeMap<>();

    private @Nullable FileChannel channel;
    private boolean hasCommitted;

    PartFileWriter(SinkFileSystem disk, Path folder, PartFileNames names, Sink.Context context) {
        this.disk = disk;
        this.folder = folder;
        this.names = names;
        this.worker = context.worker();
        this.generation = context.generation();
        var restored = new ArrayList<String>();
        context.prepared().forEach(list -> restored.addAll(checked(list)));
        deleteLeftovers(false);
        show(restored);
    }

    private List<String> checked(Object list) {
        var all = new ArrayList<String>();
        if (list instanceof List<?> some) {
            some.forEach(name -> all.add(String.valueOf(name)));
        }
        if (all.isEmpty() || !all.stream().allMatch(names::isPrepared)) {
            throw new IllegalArgumentException(list + " was not prepared by the sink of files \"" + names.prefix()
                    + "\" in " + folder + ": go on with the folder and the prefix that there were");
        }
        return all;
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
        SinkFileSystem.change(writing(), "written", () -> {
            if (channel == null) {
                channel = disk.create(writing());
            }
            disk.write(channel, lines.take());
        });
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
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
        // Those of a snapshot that was given up too: they are shown with this one.
        return prepared.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(prepared.values()));
    }

    /** Refuses before the snapshot counts, and for good: after a restart the next number might be free, and two runs would be mixed. */
    private void requireFree(Path part) {
        if (Files.exists(part)) {
            var taken = new FileAlreadyExistsException(part.toString());
            taken.initCause(new PermanentFailure(
                    names.prefix(),
                    "is the prefix of files of another run in " + folder + ": empty it, or use another folder"));
            throw SinkFileSystem.failure(part, "made", taken);
        }
    }

    @Override
    public void committed(long snapshot) {
        var done = prepared.headMap(snapshot, true);
        show(List.copyOf(done.values()));
        done.clear();
        if (!hasCommitted) {
            hasCommitted = true;
            deleteLeftovers(true);
        }
    }

    @Override
    public void commit(Object preparedElsewhere) {
        show(checked(preparedElsewhere));
    }

    /** Makes parts of what is prepared and is none yet. */
    private void show(List<String> preparedNames) {
        for (var name : preparedNames) {
            var part = folder.resolve(names.part(name));
            SinkFileSystem.change(part, "made of " + name, () -> move(folder.resolve(name), part));
        }
        if (!preparedNames.isEmpty()) {
            SinkFileSystem.change(folder, "forced to the disk", () -> disk.forceFolder(folder));
        }
    }

    private void move(Path from, Path part) throws IOException {
        try {
            disk.move(from, part);
        } catch (NoSuchFileException e) {
            // It was forced before it was reported, so it has been shown, and may have been taken away by whoever reads
            // it. The force of the folder may be due.
            log.debug("{} has been made of {} before", part, from, e);
        }
    }

    private void deleteLeftovers(boolean isPreparedToo) {
        for (var name : SinkFileSystem.on(folder, "listed", () -> disk.list(folder))) {
            if (names.isLeftover(name, generation, isPreparedToo)) {
                log.debug("{} was left by an older generation, and is deleted", folder.resolve(name));
                SinkFileSystem.change(folder.resolve(name), "deleted", () -> disk.delete(folder.resolve(name)));
            }
        }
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
