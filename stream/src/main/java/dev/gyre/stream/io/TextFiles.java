package dev.gyre.stream.io;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A source that reads text files line by line, and factory methods for sinks that write them.
 *
 * <pre>{@code
 * var job = Job.named(
 *         "errors",
 *         flow -> flow.source("logs", TextFiles.in(input))
 *                 .filter(line -> line.startsWith("ERROR"))
 *                 .sink("errors", TextFiles.transactional(output)));
 * }</pre>
 *
 * <p>Instances are immutable; the methods that set an option return a new source. In a cluster, every node must see the
 * same files at the same path, for the source and for the transactional sink. The job checks this, and fails with a
 * message that names the folder and the nodes if they differ.
 *
 * <h2>Files</h2>
 *
 * <p>Each file is one partition, and is read by one worker. Its position is a byte offset with checksums of the first
 * and the last kilobyte read. A file may grow at its end. If it has been truncated, replaced, renamed within its
 * folder, or edited where the checksums notice, the job fails with a message that names it. A file that disappears is
 * remembered, and reading resumes if it returns.
 *
 * <p>A {@linkplain #file single file} may be rotated by renaming it within its folder: the source reads the rest of the
 * old file, and then the new one. Rotation by {@code copytruncate}, with immediate compression, or into another folder
 * makes the job fail. If a file is rotated again before the source has finished the previous one, a whole file can be
 * skipped without an error.
 *
 * <h2>Text</h2>
 *
 * <p>A byte order mark selects UTF-8, UTF-16 or UTF-32. Other files are read as UTF-8, unless {@link #charset} is set.
 * Malformed text fails the job with the file name and the offset. Gzip files are decompressed, whatever their name.
 * Lines end with {@code \n} or {@code \r\n}; a lone {@code \r} ends a line only in a file whose first line ends that
 * way. Records do not include the terminator, and have no event time.
 *
 * <h2>An unterminated last line</h2>
 *
 * <p>By default, a last line without a terminator is emitted once the file has been unchanged for two seconds. If a
 * later run finds that this line has grown, the job fails, because part of the line has been emitted already. For files
 * that are still being written, use {@link #wholeLines} or {@link #following}, which emit a line only when its
 * terminator has been written or its file has been rotated.
 *
 * <h2>Sinks</h2>
 *
 * <p>The sinks write each record as {@link String#valueOf(Object)} in UTF-8, followed by {@code \n}. Line breaks within
 * a record are not escaped. The page {@code docs/connectors/files.md} has further details and limits.
 */
public final class TextFiles implements Source<String> {
    /**
     * The maximum length of a line in bytes, 16 MiB. A line is held in memory as a whole, and a longer one usually
     * means that the file is not text; it fails the job.
     */
    public static final int MAX_LINE_BYTES = 16 << 20;

    /** The one device that is accepted as input. It reads as an empty file. */
    private static final Path DEV_NULL = Path.of("/dev/null");

    private static final Map<String, String> IDENTITY = Map.of("connector", "text files");

    private final Path path;
    private final FileSourcePartition.Options options;

    private TextFiles(Path path, FileSourcePartition.Options options) {
        this.path = path;
        this.options = options;
    }

    /**
     * Returns a source of the lines of all files directly in {@code folder}. The source ends when it has read them all,
     * unless {@link #following} is set.
     *
     * <p>Hidden files, whose names start with a dot, are skipped, and so are editors' backup files ({@code a.txt~},
     * {@code #a.txt#}, {@code ~$a.txt}). Subfolders, pipes, devices and broken links are skipped with a warning. All
     * other files are read, so create a new file under a hidden name or elsewhere, and rename it when it is complete.
     */
    public static TextFiles in(Path folder) {
        return new TextFiles(
                folder,
                new FileSourcePartition.Options(
                        false, new InputFolderScanner(folder), Optional.empty(), Optional.empty(), false));
    }

    /**
     * Returns a source of the lines of one file, which must exist when the job first reads it. Unlike the files of a
     * folder, this file may be rotated. Pipes and devices are rejected, because they cannot be replayed.
     */
    public static TextFiles file(Path file) {
        var parent = file.toAbsolutePath().getParent();
        var folder = new InputFolderScanner(parent == null ? file.toAbsolutePath() : parent);
        return new TextFiles(
                file, new FileSourcePartition.Options(true, folder, Optional.empty(), Optional.empty(), false));
    }

    /**
     * Returns a source that keeps watching for appended lines and, in a folder, for new files. It never ends.
     *
     * <pre>{@code
     * Source<String> lines =
     *         TextFiles.file(log).charset(StandardCharsets.ISO_8859_1).following(Duration.ofMillis(500));
     * }</pre>
     *
     * <p>A last line without a terminator is not emitted, however old the file is, unless the file is rotated.
     *
     * @param every how long to wait before checking a file or the folder again
     * @throws IllegalArgumentException if {@code every} is not positive
     */
    public TextFiles following(Duration every) {
        if (every.isNegative() || every.isZero()) {
            throw new IllegalArgumentException("following: the interval must be positive, but was " + every);
        }
        return with(Optional.of(every), options.charset(), options.hasWholeLines());
    }

    /**
     * Returns a source that decodes files with {@code charset} instead of UTF-8. A byte order mark takes precedence.
     *
     * @throws IllegalArgumentException if the charset does not support encoding, which is needed to determine the bytes
     *     of its line terminators
     */
    public TextFiles charset(Charset charset) {
        if (!charset.canEncode()) {
            throw new IllegalArgumentException("the charset " + charset
                    + " only detects other charsets; specify the one that the files actually use");
        }
        return with(options.following(), Optional.of(charset), options.hasWholeLines());
    }

    /**
     * Returns a source that does not emit a last line without a terminator, but leaves it for a later run of the job.
     * Use it for logs that are processed periodically while they are still being written.
     */
    public TextFiles wholeLines() {
        return with(options.following(), options.charset(), true);
    }

    private TextFiles with(Optional<Duration> following, Optional<Charset> charset, boolean hasWholeLines) {
        return new TextFiles(
                path,
                new FileSourcePartition.Options(
                        options.isSingleFile(), options.folder(), following, charset, hasWholeLines));
    }

    @Override
    public List<String> partitions() {
        if (options.isSingleFile()) {
            if (Files.isDirectory(path)) {
                throw new StorageException(
                        StorageException.Kind.FAILED, path + " is a folder; use TextFiles.in(…) to read all its files");
            }
            if (Files.exists(path) && !Files.isRegularFile(path) && !path.equals(DEV_NULL)) {
                throw new StorageException(
                        StorageException.Kind.FAILED,
                        path
                                + " is a pipe or a device, which cannot be replayed"
                                + " after a failure; write its data to a file,"
                                + " and read that");
            }
            return List.of(name(path));
        }
        return options.following().isPresent()
                ? options.folder().newNames()
                : options.folder().names();
    }

    @Override
    public Optional<Duration> listedEvery() {
        return options.isSingleFile() ? Optional.empty() : options.following();
    }

    /** Returns true, so that reading resumes in a file that disappears and returns. */
    @Override
    public boolean remembersPartitions() {
        return true;
    }

    /**
     * Returns the kind of this source. The path is not included, because positions recognize their files by content,
     * so that the input may be moved or restored from a backup.
     */
    @Override
    public Map<String, String> snapshotIdentity() {
        return IDENTITY;
    }

    /** Returns the files of this source as this machine sees them. */
    SharedFolders.Input files() {
        return new LocalFiles(this);
    }

    private record LocalFiles(TextFiles source) implements SharedFolders.Input {
        @Override
        public Path folder() {
            return source.options.folder().path().toAbsolutePath();
        }

        @Override
        public List<String> list(boolean isFirstRun) {
            var names = source.partitions();
            if (!source.options.isSingleFile() || exists(names.getFirst())) {
                return names;
            }
            if (isFirstRun) {
                throw SinkFileSystem.failure(source.path, "read", new NoSuchFileException(source.path.toString()));
            }
            return List.of();
        }

        @Override
        public boolean exists(String partition) {
            return FileStat.at(source.options.isSingleFile() ? source.path : source.path.resolve(partition))
                    .isPresent();
        }
    }

    static String name(Path file) {
        var name = file.getFileName();
        return name == null ? file.toString() : name.toString();
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException if this source reads a single file that does not exist and has never been read
     */
    @Override
    public Partition<String> open(String name, Optional<Object> position) {
        var file = options.isSingleFile() ? path : path.resolve(name);
        if (options.isSingleFile() && position.isEmpty() && FileStat.at(file).isEmpty()) {
            throw SinkFileSystem.failure(file, "read", new NoSuchFileException(file.toString()));
        }
        return new FileSourcePartition(
                file, position.map(known -> FilePosition.of(known, file)).orElse(FilePosition.START), options);
    }

    /**
     * Returns an at-least-once sink that appends to one file for each worker and generation, named like
     * {@code lines-000001-00000} (generation, worker). Lines become visible as they are written, and are fsynced for
     * each snapshot. After a recovery, the records that followed the restored snapshot are written again, to new files.
     *
     * @param folder the output folder, which is created if necessary
     */
    public static Sink<Object> writer(Path folder) {
        return context -> {
            SinkFileSystem.makeFolder(folder);
            var name = String.format(Locale.ROOT, "lines-%06d-%05d", context.generation(), context.worker());
            return new AppendingWriter(new SinkFileSystem(), folder.resolve(name));
        };
    }

    /**
     * Returns an exactly-once sink whose files have the prefix {@code part}. See {@link #transactional(Path, String)}.
     *
     * @param folder the output folder, which is created if necessary
     */
    public static Sink<Object> transactional(Path folder) {
        return transactional(folder, "part");
    }

    /**
     * Returns an exactly-once sink. For each snapshot, every worker that has output writes one file, named like
     * {@code part-000000000007-00001} (prefix, snapshot, worker). The file appears atomically when the snapshot is
     * committed, and never changes afterwards, so a consumer may move or delete it. Sorting by name orders the files by
     * snapshot. Files whose names start with a dot are uncommitted, and must be left alone.
     *
     * <p>Output appears only when snapshots are taken: periodically if the job is configured so, on request, and at the
     * end of the input. A job that starts without its old state needs an empty folder. It fails if one of its file
     * names is taken, but otherwise adds its files to those of the earlier run.
     *
     * @param folder the output folder, which is created if necessary. It must support atomic renames, and be shared by
     *     all nodes, because one worker may commit another's files.
     * @param prefix the start of the file names, consisting of ASCII letters, digits and underscores; no other sink may
     *     use it in the same folder
     * @throws IllegalArgumentException if {@code prefix} is empty or contains other characters
     */
    public static Sink<Object> transactional(Path folder, String prefix) {
        return transactional(folder, prefix, new SinkFileSystem());
    }

    static Sink<Object> transactional(Path folder, String prefix, SinkFileSystem disk) {
        return new TransactionalSink(folder.toAbsolutePath().normalize(), new PartFileNames(prefix), disk);
    }

    record TransactionalSink(Path folder, PartFileNames names, SinkFileSystem disk) implements Sink<Object> {
        @Override
        public Writer<Object> open(Context context) {
            SinkFileSystem.makeFolder(folder);
            return new PartFileWriter(disk, folder, names, context);
        }

        @Override
        public Optional<String> place() {
            return Optional.of("files \"" + names.prefix() + "\" in " + folder);
        }

        /** Returns the prefix, with which prepared files are named, but not the folder, which may be moved with them. */
        @Override
        public Map<String, String> snapshotIdentity() {
            return Map.of("connector", "text files", "prefix", names.prefix());
        }
    }
}
