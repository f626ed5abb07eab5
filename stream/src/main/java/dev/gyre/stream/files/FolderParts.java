package dev.gyre.stream.files;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.io.FileSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The files of one writer of a {@link FileSink} or a {@link TransactionalSink} in a folder, to which it appends directly.
 *
 * <p>All unpublished files are hidden in the sink's folder itself, whatever their final sub-folder. The first snapshot
 * that covers a file gives it its {@linkplain PartFileNames names}. The committable lists every unpublished file with
 * the length that is durable. A finished file is published with the first committed snapshot that lists it as finished.
 *
 * <p>{@link PublicationMarks} tell a published file from a lost one. A job whose input ends takes one more snapshot, which lists its
 * last files as published, so that their marks are compacted and the job can resume without them.
 *
 * <p>No writer continues the file of another. After a recovery or a rescale, the {@link PartPublisher} publishes the
 * bytes that the snapshot covers, so neither the old writer nor a changed format can affect a file. A file that was left
 * in another folder is copied, and from then on counts as this writer's output: nothing else would tell the next
 * generation that it has been published.
 */
public final class FolderParts implements PartStore {
    private static final long NOT_LISTED = Long.MAX_VALUE;

    /** The most file descriptors of a writer. It keeps a job with many workers within the usual limit of a process. */
    private static final int MAX_CHANNELS = 64;

    private final SinkFileSystem disk;
    private final Path folder;
    private final PartFileNames names;
    private final String sink;

    /** The end of the final names, or empty if they have no number either, and a snapshot has only one file. */
    private final Optional<String> suffix;

    /**
     * The part of a hidden name that differs between jobs. It is the cluster's id, or is derived from the folder and the
     * worker's clock, which unlike a random number keeps a simulation repeatable.
     */
    private final String owner;

    private final int worker;
    private final long generation;
    private final int incarnation;
    private final PartPublisher publisher;

    /** The prepared files of this job that the folder had when this writer was opened. */
    private final List<String> earlierNames;

    /** The files that are open, or have been finished since the last snapshot, oldest first. */
    private final List<HiddenFile> parts = new ArrayList<>();

    /** The other files that are unpublished, or whose marks have yet to be compacted. */
    private final List<Finished> finished = new ArrayList<>();

    /** The descriptors of open files, from the one that was used least recently. */
    private final LinkedHashMap<HiddenFile, FileChannel> channels = new LinkedHashMap<>();

    private int openFiles;
    private long createdFiles;
    private long lastSerial;
    private boolean hasCommitted;
    private boolean isCompleting;
    private long lastPrepared;

    /** The last snapshot that may list a file which this writer has published for another. */
    private long lastWithForeign;

    private static final class Finished {
        final PreparedPart part;

        /** The first snapshot that has listed it as finished. */
        long firstListed = NOT_LISTED;

        /** The last snapshot that has listed it with its length. */
        long lastMeasured = -1;

        boolean isPublished;

        Finished(PreparedPart part) {
            this.part = part;
        }
    }

    /** A file that this writer has created. */
    private final class HiddenFile implements Part {
        final String subfolder;
        final CRC32C checksum = new CRC32C();
        String name;

        /** The final path, or null until a snapshot covers the file. */
        @Nullable String target;

        boolean isFinished;
        long length;
        long syncedLength;

        HiddenFile(String subfolder, String name) throws IOException {
            this.subfolder = subfolder;
            this.name = name;
            use(disk.create(folder.resolve(name)));
        }

        private FileChannel channel() throws IOException {
            var channel = channels.remove(this);
            return use(channel == null ? disk.reopen(folder.resolve(name)) : channel);
        }

        private FileChannel use(FileChannel channel) throws IOException {
            channels.put(this, channel);
            if (channels.size() > MAX_CHANNELS) {
                channels.pollFirstEntry().getValue().close();
            }
            return channel;
        }

        void closeChannel() throws IOException {
            var channel = channels.remove(this);
            if (channel != null) {
                channel.close();
            }
        }

        @Override
        public void append(byte[] bytes, int offset, int count) throws IOException {
            disk.write(channel(), ByteBuffer.wrap(bytes, offset, count));
            checksum.update(bytes, offset, count);
            length += count;
        }

        /** Makes the content durable, and returns its length. */
        long sync() throws IOException {
            if (syncedLength < length) {
                disk.force(channel());
                syncedLength = length;
            }
            return length;
        }

        @Override
        public void finish() throws IOException {
            sync();
            closeChannel();
            isFinished = true;
            openFiles--;
        }
    }

    public FolderParts(
            OutputFolder output, Optional<String> suffix, Sink.Context context, SinkEnvironment environment) {
        this.disk = output.disk();
        this.folder = output.path();
        this.names = output.names();
        this.sink = environment.name();
        this.suffix = suffix;
        this.owner = environment
                .clusterId()
                .orElseGet(() -> HexFormat.of()
                        .toHexDigits(environment.nanoTime() ^ folder.toString().hashCode()));
        this.worker = context.worker();
        this.generation = context.generation();
        var listing = SinkFileSystem.on(folder, "listed", () -> disk.list(folder));
        this.incarnation = unusedIncarnation(listing);
        this.earlierNames = listing.stream()
                .filter(name -> name.endsWith("-" + owner + ".pending"))
                .toList();
        this.publisher = new PartPublisher(
                disk,
                folder,
                names,
                generation,
                environment.clusterId(),
                names.writer(generation, worker, incarnation, owner));
        var restored = new ArrayList<PreparedPart>();
        context.prepared().forEach(committable -> restored.addAll(PreparedPart.parse(committable, folder, names)));
        // A file without a serial has a trace only while the latest snapshot lists it.
        publisher.requireFiles(
                sink,
                restored.stream()
                        .filter(part -> !environment.isFromSavepoint()
                                || names.serial(part.name()).isPresent())
                        .toList());
        publisher.deleteLeftovers(false);
        for (var part : restored) {
            publisher.fetch(part, nextName(stem(0, finished.size()))).ifPresent(copy -> {
                lastSerial++;
                finished.add(new Finished(copy));
            });
        }
        publishForeign(restored);
    }

    /** Returns the first incarnation of this worker that has left neither a file nor a mark. */
    private int unusedIncarnation(List<String> listing) {
        var withFiles = listing.stream()
                .flatMap(name -> names.serial(PartFileNames.preparedFile(name)).stream())
                .map(PartFileNames.Serial::writer)
                .toList();
        for (int next = 0; ; next++) {
            var writer = names.writer(generation, worker, next, owner);
            if (!withFiles.contains(writer) && PublicationMarks.highWater(listing, writer) == 0) {
                return next;
            }
        }
    }

    private String stem(long snapshot, int number) {
        return names.pendingStem(generation, worker, snapshot, number);
    }

    private String nextName(String stem) {
        return names.pending(stem, incarnation, lastSerial + 1, owner);
    }

    private void publishForeign(List<PreparedPart> listed) {
        publisher.publish(listed);
        publisher.compactMarks(listed.stream()
                .filter(part -> part.length() == PreparedPart.WHOLE
                        && Files.exists(folder.resolve(part.name() + PublicationMarks.MARK)))
                .toList());
    }

    @Override
    public Part create(String subfolder) throws IOException {
        var part = new HiddenFile(subfolder, names.writing(generation, worker, createdFiles++));
        parts.add(part);
        openFiles++;
        isCompleting = false;
        return part;
    }

    @Override
    public void completeOutput() {
        isCompleting = true;
    }

    @Override
    public PendingOutput pendingOutput() {
        return finished.stream().anyMatch(file -> !file.isPublished) || parts.size() > openFiles
                ? PendingOutput.SOME
                : PendingOutput.NONE;
    }

    @Override
    public Optional<Object> prepare(long snapshot) throws IOException {
        lastPrepared = snapshot;
        nameNewParts(snapshot);
        parts.stream()
                .filter(part -> part.isFinished)
                .forEach(part -> finished.add(new Finished(prepared(part, part.length))));
        parts.removeIf(part -> part.isFinished);
        var committable = new ArrayList<Object>();
        for (var file : finished) {
            file.firstListed = Math.min(file.firstListed, snapshot);
            // A published file is listed so that an heir compacts its mark.
            if (isCompleting && file.isPublished) {
                committable.add(file.part.whole().stored());
            } else if (!file.isPublished) {
                file.lastMeasured = snapshot;
                committable.add(file.part.stored());
            }
        }
        for (var part : parts) {
            committable.add(prepared(part, part.sync()).stored());
        }
        return committable.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(committable));
    }

    private void nameNewParts(long snapshot) throws IOException {
        int number = 0;
        for (var part : parts) {
            if (part.target == null) {
                String stem;
                String target;
                // Names may be taken by this worker before a rescale removed it, or by the job behind a savepoint.
                do {
                    stem = stem(snapshot, number);
                    target = targetOf(part, snapshot, number++);
                } while (isEarlierName(stem) || isTaken(folder.resolve(target)));
                var name = nextName(stem);
                disk.move(folder.resolve(part.name), folder.resolve(name));
                lastSerial++;
                part.name = name;
                part.target = target;
            }
        }
        if (number > 0) {
            disk.forceFolder(folder);
        }
    }

    private boolean isEarlierName(String stem) {
        return earlierNames.stream().anyMatch(name -> name.startsWith(stem));
    }

    private String targetOf(HiddenFile part, long snapshot, int number) {
        return (part.subfolder.isEmpty() ? "" : part.subfolder + "/")
                + suffix.map(end -> names.part(snapshot, worker, number) + end)
                        .orElseGet(() -> names.part(snapshot, worker));
    }

    /**
     * Returns whether a final name is taken, and fails permanently if there is no other. A retry might find the name of the
     * next snapshot free, and mix the output of two runs.
     */
    private boolean isTaken(Path target) {
        boolean exists = Files.exists(target);
        if (exists && suffix.isEmpty()) {
            var taken = new FileAlreadyExistsException(target.toString());
            taken.initCause(new PermanentFailure(
                    names.prefix(),
                    "is the prefix of files that another run has written to " + folder
                            + "; move the visible files away, or use another folder"));
            throw SinkFileSystem.failure(target, "created", taken);
        }
        return exists;
    }

    private PreparedPart prepared(HiddenFile part, long length) {
        return new PreparedPart(
                folder, part.name, Objects.requireNonNull(part.target), length, part.checksum.getValue());
    }

    @Override
    public void committed(long snapshot) {
        var due = finished.stream()
                .filter(file -> !file.isPublished && file.firstListed <= snapshot)
                .toList();
        if (snapshot > lastWithForeign) {
            publisher.deleteReplaced();
        }
        var dueParts = due.stream().map(file -> file.part).toList();
        publisher.requireFiles(sink, dueParts);
        publisher.mark(dueParts);
        publisher.publish(dueParts.stream().map(PreparedPart::whole).toList());
        due.forEach(file -> file.isPublished = true);
        Predicate<Finished> isSettled = file -> file.isPublished && file.lastMeasured < snapshot;
        publisher.compactMarks(
                finished.stream().filter(isSettled).map(file -> file.part).toList());
        finished.removeIf(isSettled);
        if (!hasCommitted) {
            hasCommitted = true;
            publisher.deleteLeftovers(true);
        }
    }

    @Override
    public void commit(Object preparedElsewhere) {
        var listed = PreparedPart.parse(preparedElsewhere, folder, names);
        publisher.requireFiles(sink, listed);
        publishForeign(listed);
        lastWithForeign = lastPrepared;
    }

    @Override
    public void close() {
        StorageException first = null;
        for (var part : parts) {
            try {
                part.closeChannel();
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
