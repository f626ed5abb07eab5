package dev.gyre.stream.io;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.files.AppendingWriter;
import dev.gyre.stream.files.FileLineScanner;
import dev.gyre.stream.files.FileNameFilter;
import dev.gyre.stream.files.FileOptions;
import dev.gyre.stream.files.OutputFolder;
import dev.gyre.stream.files.PartFileNames;
import dev.gyre.stream.files.SinkFileSystem;
import dev.gyre.stream.files.TransactionalSink;
import java.nio.charset.Charset;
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
 * <p>Each file is one partition, and is read by one worker. Its position is a byte offset with a checksum of all bytes
 * before it. A file may grow at its end, may be rotated, and may be replaced by one that begins with the same content. If
 * the part that was read has been changed, or the file has been renamed to a name that the source also reads, the job
 * fails with a message that names it. A file that disappears is remembered, and reading resumes if it returns. If it is
 * known to have had unread lines, the job stops.
 *
 * <h2>Rotated logs</h2>
 *
 * <p>When a log has been rotated, the source finds the file that it was reading by its inode or its content, also if it
 * has been compressed with gzip. It reads the rest of that file, then all files that have been rotated since, and then
 * the log itself. It looks in the log's folder, in the direct subfolders, and in {@link #rotatedTo}. It waits for
 * writers that reopen the log late; see {@link #rotationWait}. A log that appears in a folder after the job's
 * first listing is read from its oldest rotated file, and so is any log with {@link #fromOldestRotated}. Rotation by {@code copytruncate} stops the job unless it has
 * {@link #skippingLostLines}, because that mode itself can lose lines.
 *
 * <h2>Text</h2>
 *
 * <p>A byte order mark selects UTF-8, UTF-16 or UTF-32. Other files are read as UTF-8, unless {@link #charset} is set.
 * A line with malformed text is {@linkplain dev.gyre.stream.api.Output#reject rejected}. Gzip files are decompressed,
 * whatever their name. Lines end with {@code \n} or {@code \r\n}; a lone {@code \r} ends a line only in a file whose
 * first line ends that way. Records do not include the terminator, and have no event time.
 *
 * <h2>An unterminated last line</h2>
 *
 * <p>A bounded source emits a last line without a terminator once the file has been unchanged for two seconds. A source
 * that follows a folder does so after a minute, unless it has seen the file grow, or the file ends at a multiple of
 * 4 KiB as a writer's buffer does. Otherwise the line waits for its terminator or for a rotation, with a warning after a
 * minute. {@link #wholeLines} and {@link #lastLineAfter} change this. If a line grows after it has been emitted, the job
 * fails, because part of it would count twice.
 *
 * <h2>Sinks</h2>
 *
 * <p>The sinks write each record as {@link String#valueOf(Object)} in UTF-8, followed by {@code \n}. A record with a
 * line break fails, unless it is a {@link Multiline}. For a job that keeps running, {@link FileSink} writes fewer and larger files.
 *
 * <p>The pages {@code files.md} and {@code file-sinks.md} in {@code docs/reference/connectors} have further details and
 * limits.
 */
public final class TextFiles implements Source<String> {
    /**
     * The maximum length of a line in bytes, 16 MiB. A line is held in memory as a whole, and a longer one usually
     * means that the file is not text; it fails the job.
     */
    public static final int MAX_LINE_BYTES = FileLineScanner.MAX_LINE_BYTES;

    static final FileFormat<String> LINES = () -> (text, out) -> out.emit(text.content());

    private final FileOptions options;
    private final FileSource<String> lines;

    private TextFiles(FileOptions options) {
        this.options = options;
        this.lines = new FileSource<>(options, LINES);
    }

    /**
     * Returns a source of the lines of all files directly in {@code folder}. The source ends when it has read them all,
     * unless {@link #following} is set.
     *
     * <p>The following are skipped, unless a pattern of {@link #matching} asks for them by that very prefix or suffix:
     *
     * <ul>
     *   <li>hidden files, whose names start with a dot, and editors' backups such as {@code a.txt~};
     *   <li>unfinished uploads, which end with {@code .part}, {@code .partial}, {@code .filepart},
     *       {@code .crdownload} or {@code .tmp};
     *   <li>the marker files of other programs, such as {@code _SUCCESS} and {@code desktop.ini}.
     * </ul>
     *
     * <p>A file that has several names, through links or as {@code a.txt} beside {@code a.txt.gz}, is read once.
     * Subfolders, pipes, devices and broken links are skipped. A source that ends stops the job at these, unless a pattern
     * leaves them out, or the subfolder has nothing that {@link #recursive} would read besides rotated logs.
     *
     * <p>A warning names each entry that is skipped, except for hidden files, backups, empty files and what the
     * patterns leave out. A file in which the job already has a position is read on even if it has a name from the list.
     */
    public static TextFiles in(Path folder) {
        return new TextFiles(FileOptions.of(folder, false));
    }

    /**
     * Returns a source of the lines of one file, which must exist when the job first reads it. The path may be a
     * symbolic link, also one that is pointed at a new file for each rotation. Pipes and devices are rejected, because
     * they cannot be replayed.
     */
    public static TextFiles file(Path file) {
        return new TextFiles(FileOptions.of(file, true));
    }

    /**
     * Returns a source that reads only the files that match one of {@code globs}, or a pattern of an earlier call.
     *
     * <pre>{@code
     * Source<String> exports =
     *         TextFiles.in(inbox).recursive().matching("*.csv", "*.csv.gz").excluding("drafts");
     * }</pre>
     *
     * <p>Patterns have the {@linkplain java.nio.file.FileSystem#getPathMatcher glob syntax}. One without a slash is
     * compared with the file's name. One with a slash is compared with its path within the folder, and implies
     * {@link #recursive}. The case of an extension is ignored, so {@code *.csv} also matches {@code MAY.CSV}. A job keeps
     * the positions of files that a changed program does not select.
     *
     * @throws IllegalArgumentException if there is no pattern, or one is malformed
     * @throws IllegalStateException if this source reads a single file
     */
    public TextFiles matching(String... globs) {
        return withFilter("matching", options.filter().matching(List.of(globs)));
    }

    /**
     * Returns a source that skips the files and subfolders that match one of {@code globs}. The patterns are written as
     * for {@link #matching}, over which they take precedence.
     *
     * @throws IllegalArgumentException if there is no pattern, or one is malformed
     * @throws IllegalStateException if this source reads a single file
     */
    public TextFiles excluding(String... globs) {
        return withFilter("excluding", options.filter().excluding(List.of(globs)));
    }

    /**
     * Returns a source that also reads the files in subfolders, at any depth. Partitions are named by their paths within
     * the folder, such as {@code 2026/03/a.txt}.
     *
     * @throws IllegalStateException if this source reads a single file
     */
    public TextFiles recursive() {
        return withFilter("recursive", options.filter().recursive());
    }

    private TextFiles withFilter(String option, FileNameFilter filter) {
        if (options.isSingleFile()) {
            throw new IllegalStateException(option + ": this source reads the single file " + options.path()
                    + "; use TextFiles.in(…) to select among the files of a folder");
        }
        return new TextFiles(options.withFilter(filter));
    }

    /**
     * Returns a source that keeps watching for appended lines and, in a folder, for new files. It never ends.
     *
     * <pre>{@code
     * Source<String> lines =
     *         TextFiles.file(log).charset(StandardCharsets.ISO_8859_1).following(Duration.ofMillis(500));
     * }</pre>
     *
     * @param every how long to wait before checking a file or the folder again
     * @throws IllegalArgumentException if {@code every} is not positive
     */
    public TextFiles following(Duration every) {
        if (every.isNegative() || every.isZero()) {
            throw new IllegalArgumentException("following: the interval must be positive, but was " + every);
        }
        return new TextFiles(options.withFollowing(every));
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
        return new TextFiles(options.withCharset(charset));
    }

    /**
     * Returns a source that does not emit a last line without a terminator, but leaves it for a later run of the job.
     * Use it for logs that are processed periodically while they are still being written.
     */
    public TextFiles wholeLines() {
        return new TextFiles(options.withLastLineAfter(FileOptions.NEVER));
    }

    /**
     * Returns a source that emits a last line without a terminator once its file has been unchanged for {@code quiet},
     * whether or not the file is followed or has grown. This replaces {@link #wholeLines}.
     *
     * @param quiet longer than any pause that a writer makes in the middle of a line; zero if files arrive complete
     * @throws IllegalArgumentException if {@code quiet} is negative
     */
    public TextFiles lastLineAfter(Duration quiet) {
        if (quiet.isNegative()) {
            throw new IllegalArgumentException("lastLineAfter: the time must not be negative, but was " + quiet);
        }
        return new TextFiles(options.withLastLineAfter(quiet));
    }

    /**
     * Returns a source that also looks for rotated files in {@code folder}, which corresponds to logrotate's
     * {@code olddir}. It is not needed for a direct subfolder of the log's folder.
     *
     * @param folder an absolute path, or one relative to the folder of the log
     */
    public TextFiles rotatedTo(Path folder) {
        return new TextFiles(options.withRotation(options.rotation().withFolder(folder)));
    }

    /**
     * Returns a source whose first run reads each log from its oldest rotated file. By default, that run begins with the file that
     * has the log's name. This has no effect on a log in which the job already has a position.
     *
     * @since 0.6.0
     */
    public TextFiles fromOldestRotated() {
        return new TextFiles(options.withRotation(options.rotation().withIncludesRotated()));
    }

    /**
     * Returns a source that moves on from a rotated file when the next one has had content for {@code wait}, and the
     * rotated one has not grown for as long. The default is five seconds.
     *
     * <p>A log with one writer needs no wait, however late that reopens it. The wait is for logs with several, such as
     * the processes of a web server, of which some still write to the old file while others use the new one. It delays
     * the first lines of each new file. Lines that are written to a file after the source has left it are still read,
     * but after the lines that the next file had by then.
     *
     * @throws IllegalArgumentException if {@code wait} is negative
     */
    public TextFiles rotationWait(Duration wait) {
        if (wait.isNegative()) {
            throw new IllegalArgumentException("rotationWait: the time must not be negative, but was " + wait);
        }
        return new TextFiles(options.withRotation(options.rotation().withWriteWait(wait)));
    }

    /**
     * Returns a source that continues with a warning if the file that it was reading has been replaced and cannot be
     * found, as when old logs are deleted while the job is stopped. It reads the rotated files that are newer, and then
     * the new file from its beginning. An edited file is therefore read again, except for a log that still has the last
     * kilobyte that was read, which continues after that. The source also continues after a truncation, as by
     * {@code copytruncate}, and after a file was deleted with unread lines. By default the job stops instead.
     */
    public TextFiles skippingLostLines() {
        return new TextFiles(options.withRotation(options.rotation().withSkipsLostLines()));
    }

    /** Returns a source of the records that {@code format} makes of these files. Set all other options first. */
    public <T> FileSource<T> as(FileFormat<T> format) {
        return new FileSource<>(options, format);
    }

    /** Returns a source of the lines with their files and line numbers. Set all other options first. */
    public FileSource<FileRecord<String>> withOrigin() {
        return lines.withOrigin();
    }

    FileSource<String> lines() {
        return lines;
    }

    @Override
    public List<String> partitions() {
        return lines.partitions();
    }

    @Override
    public boolean isBounded() {
        return lines.isBounded();
    }

    @Override
    public Optional<Duration> listedEvery() {
        return lines.listedEvery();
    }

    @Override
    public Optional<Refresh> refreshPartitions() {
        return lines.refreshPartitions();
    }

    /** Returns true, so that reading resumes in a file that disappears and returns. */
    @Override
    public boolean remembersPartitions() {
        return lines.remembersPartitions();
    }

    @Override
    public boolean selectsPartition(String partition) {
        return lines.selectsPartition(partition);
    }

    @Override
    public List<Problem> sourceFindings() {
        return lines.sourceFindings();
    }

    /** Returns the kind of this source; see {@link FileSource#snapshotIdentity}. */
    @Override
    public Map<String, String> snapshotIdentity() {
        return lines.snapshotIdentity();
    }

    /**
     * {@inheritDoc}
     *
     * @throws dev.gyre.core.StorageException if this source reads a single file that does not exist and has never been
     *     read
     */
    @Override
    public Partition<String> open(String name, Optional<Object> position) {
        return lines.open(name, position);
    }

    /** Opens a new file of a folder; see {@link FileSource#openDiscovered}. */
    @Override
    public Partition<String> openDiscovered(String name) {
        return lines.openDiscovered(name);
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
            var disk = new SinkFileSystem();
            disk.makeFolder(folder);
            var name = String.format(Locale.ROOT, "lines-%06d-%05d", context.generation(), context.worker());
            return new AppendingWriter(disk, folder.resolve(name));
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
     * <p>Output appears with each snapshot; a job without periodic snapshots takes one within seconds of a record. For
     * fewer and larger files, use a {@link FileSink}. A job that starts without its old state or a savepoint fails if the
     * folder has files with its prefix.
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
        return new TransactionalSink(new OutputFolder(folder, new PartFileNames(prefix), disk));
    }
}
