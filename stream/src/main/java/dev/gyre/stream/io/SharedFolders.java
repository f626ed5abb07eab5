package dev.gyre.stream.io;

import dev.gyre.core.Internal;
import dev.gyre.core.disk.DurableFiles;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.files.OutputFolder;
import dev.gyre.stream.files.PartFileNames;
import dev.gyre.stream.files.SinkFileSystem;
import dev.gyre.stream.files.TransactionalSink;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Internal. The folders of {@link TextFiles} as one machine sees them, with which the nodes of a cluster check that they
 * share them. All methods of the returned objects block on file I/O, and throw a
 * {@link dev.gyre.core.StorageException} if it fails.
 *
 * @hidden
 */
@Internal
public final class SharedFolders {
    private SharedFolders() {}

    /** Returns the input of a source that reads files, or empty for any other source. */
    public static Optional<Input> input(Source<?> source) {
        return switch (source) {
            case TextFiles text -> Optional.of(text.lines().files());
            case FileSource<?> formatted -> Optional.of(formatted.files());
            default -> Optional.empty();
        };
    }

    /** Returns the output of a sink whose files another node may have to commit, or empty for any other sink. */
    public static Optional<Output> output(Sink<?> sink) {
        return switch (sink) {
            case TransactionalSink files -> Optional.of(new Output(files.output()));
            case FileSink<?> files -> files.output().map(Output::new);
            default -> Optional.empty();
        };
    }

    /**
     * The files of a source.
     *
     * @hidden
     */
    @Internal
    public interface Input {
        /** Returns the folder that contains the files. */
        Path folder();

        /**
         * Returns the partitions whose files exist.
         *
         * @param isFirstRun whether the job has never listed the source, so that a single file is required to exist
         */
        List<String> list(boolean isFirstRun);

        /** Returns whether the file of a partition exists. */
        boolean exists(String partition);
    }

    /**
     * The folder of a transactional sink, in which each node leaves a hidden file for the others to find.
     *
     * @hidden
     */
    @Internal
    public static final class Output {
        private final Path folder;
        private final PartFileNames names;

        private Output(OutputFolder output) {
            this.folder = output.path();
            this.names = output.names();
        }

        /** Returns the folder. */
        public Path folder() {
            return folder;
        }

        /** Returns the file that {@link #mark} writes for a worker. */
        public Path file(int worker) {
            return folder.resolve(names.mark(worker));
        }

        /** Replaces the mark of a worker atomically and durably, and creates the folder if necessary. */
        public void mark(int worker, long number) {
            var disk = new SinkFileSystem();
            disk.makeFolder(folder);
            var temporary = folder.resolve(names.mark(worker) + ".new");
            SinkFileSystem.change(file(worker), "written", () -> {
                disk.delete(temporary);
                try (var channel = disk.create(temporary)) {
                    disk.write(channel, ByteBuffer.wrap((number + "\n").getBytes(StandardCharsets.US_ASCII)));
                    disk.force(channel);
                }
                DurableFiles.rename(temporary, file(worker));
                disk.forceFolder(folder);
            });
        }

        /** Returns the number in the mark of a worker, 0 if it contains none, or empty if there is no mark. */
        public Optional<Long> markOf(int worker) {
            return SinkFileSystem.on(file(worker), "read", () -> {
                try {
                    var text = Files.readString(file(worker), StandardCharsets.ISO_8859_1);
                    return Optional.of(Long.parseLong(text.strip()));
                } catch (NumberFormatException e) {
                    return Optional.of(0L);
                } catch (NoSuchFileException e) {
                    return Optional.empty();
                }
            });
        }
    }
}
