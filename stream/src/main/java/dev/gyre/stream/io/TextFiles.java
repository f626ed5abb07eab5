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
import java.util.Optional;

/**
 * Text files as a source of lines, and as sinks.
 *
 * <p><b>Text.</b> UTF-8, UTF-16 or UTF-32, as the mark at the beginning of a file tells; without one UTF-8, or {@linkplain #charset what is named}. What cannot be read so is an error that names the file and the
 * offset. What gzip has packed is unpacked, whatever the file's name. Lines end with "\n" or "\r\n"; with "\r" alone in files whose first line ends so.
 *
 * <p><b>Files.</b> A partition is a file. In a folder, names that begin with a dot are passed over, and so are copies that editors leave ("a.txt~", "#a.txt#"); folders, pipes and links that lead nowhere too, with a warning. Files may grow at their ends. What was read of a file is known by its text, so one that was cut,
 * edited, replaced or renamed in its folder is not read on but refused; one that is away for a while is read on when it is back. A job remembers all files that it has read. A {@linkplain #file single file} may
 * be rotated, by renaming it in its folder: the rest of it is read first, and then the new one. Whoever copies and cuts a file instead ("copytruncate") loses lines.
 *
 * <p><b>The last line</b> may lack its end. It is complete when nobody has written to the file for two seconds; until then, it is waited for more. If the line goes on in a later run all the same, that
 * run refuses the file, as the line would count twice. For programs that write in pieces, with pauses, there are {@link #wholeLines} and {@link #following}, which read a line when it has its end.
 *
 * <p><b>Sinks.</b> A record is a line, as {@link String#valueOf} has it; one with a line break is several.
 *
 * <p>Immutable. The folder or file must be the same at all workers.
 */
public final class TextFiles implements Source<String> {
    /** Bytes of a line at most: a line is one object in memory, and a file without line breaks is a mistake. */
    public static final int MAX_LINE_BYTES = 16 << 20;

    /** Is a device, and reads as an empty file. */
    private static final Path NOTHING = Path.of("/dev/null");

    private final Path path;
    private final FileSourcePartition.How how;

    private TextFiles(Path path, FileSourcePartition.How how) {
        this.path = path;
        this.how = how;
    }

    /** All files of a folder. */
    public static TextFiles in(Path folder) {
        return new TextFiles(
                folder,
                new FileSourcePartition.How(
                        false, new InputFolderScanner(folder), Optional.empty(), Optional.empty(), false));
    }

    /** One file. */
    public static TextFiles file(Path file) {
        var parent = file.toAbsolutePath().getParent();
        var folder = new InputFolderScanner(parent == null ? file.toAbsolutePath() : parent);
        return new TextFiles(
                file, new FileSourcePartition.How(true, folder, Optional.empty(), Optional.empty(), false));
    }

    /**
     * The same files, of which more is expected: the source never ends, a last line is read when its line break is there, and a folder is looked through for files that come later.
     *
     * @param every how long to wait before files, and the folder, are looked at again
     */
    public TextFiles following(Duration every) {
        if (every.isNegative() || every.isZero()) {
            throw new IllegalArgumentException("files are looked at again after a time above zero, not " + every);
        }
        return with(Optional.of(every), how.charset(), how.hasWholeLines());
    }

    /**
     * The same files, in a charset that they do not name themselves. One with a mark of Unicode is read as the mark tells.
     *
     * @throws IllegalArgumentException when nothing can be written in the charset, so that nobody knows how lines end in it
     */
    public TextFiles charset(Charset charset) {
        if (!charset.canEncode()) {
            throw new IllegalArgumentException(
                    charset + " tells how to read some charset, and is none: name the one that the files have");
        }
        return with(how.following(), Optional.of(charset), how.hasWholeLines());
    }

    /** The same files, of which a last line without an end is left for another run of the job, in which it has one. For logs that are read now and then, as their programs write in pieces. */
    public TextFiles wholeLines() {
        return with(how.following(), how.charset(), true);
    }

    private TextFiles with(Optional<Duration> following, Optional<Charset> charset, boolean hasWholeLines) {
        return new TextFiles(
                path, new FileSourcePartition.How(how.isAlone(), how.folder(), following, charset, hasWholeLines));
    }

    @Override
    public List<String> partitions() {
        if (how.isAlone()) {
            if (Files.isDirectory(path)) {
                throw new StorageException(
                        StorageException.Kind.FAILED, path + " is a folder: TextFiles.in(…) reads all files of one");
            }
            if (Files.exists(path) && !Files.isRegularFile(path) && !path.equals(NOTHING)) {
                throw new StorageException(
                        StorageException.Kind.FAILED,
                        path + " is a pipe or a device, which nobody can read on from where a snapshot was: write what"
                                + " it gives to a file, and read that");
            }
            return List.of(name(path));
        }
        return how.following().isPresent()
                ? how.folder().newNames()
                : how.folder().names();
    }

    @Override
    public Optional<Duration> listedEvery() {
        return how.isAlone() ? Optional.empty() : how.following();
    }

    /** {@inheritDoc} A file that is away for a while is read on when it is back. */
    @Override
    public boolean remembersPartitions() {
        return true;
    }

    static String name(Path file) {
        var name = file.getFileName();
        return name == null ? file.toString() : name.toString();
    }

    /** {@inheritDoc} @throws StorageException when there is no such file, and there never was */
    @Override
    public Partition<String> open(String name, Optional<Object> position) {
        var file = how.isAlone() ? path : path.resolve(name);
        if (how.isAlone() && position.isEmpty() && FileStat.at(file).isEmpty()) {
            throw SinkFileSystem.failure(file, "read", new NoSuchFileException(file.toString()));
        }
        return new FileSourcePartition(
                file, position.map(known -> FilePosition.of(known, file)).orElse(FilePosition.START), how);
    }

    /**
     * A sink that appends to a file for each worker and generation, named {@code lines-<generation>-<worker>}. After a recovery, records that came after the
     * snapshot are written again.
     *
     * @param folder is made if it is not there
     */
    public static Sink<Object> writer(Path folder) {
        return context -> {
            SinkFileSystem.makeFolder(folder);
            var name = String.format(Locale.ROOT, "lines-%06d-%05d", context.generation(), context.worker());
            return new AppendingWriter(new SinkFileSystem(), folder.resolve(name));
        };
    }

    /**
     * A sink that writes each record exactly once: see {@link #transactional(Path, String)}. Its files begin with "part".
     *
     * @param folder is made if it is not there; on one file system
     */
    public static Sink<Object> transactional(Path folder) {
        return transactional(folder, "part");
    }

    /**
     * A sink that writes each record exactly once. For each snapshot and worker there is a file {@code <prefix>-<snapshot>-<worker>}, which appears complete when
     * the snapshot is committed, and is never changed after that; all of them in the order of their names are the output. They may be moved away by whoever reads them.
     * Files that begin with a dot are the sink's own.
     *
     * @param folder is made if it is not there; on one file system
     * @param prefix letters, digits and underscores; no other sink in this folder has it
     */
    public static Sink<Object> transactional(Path folder, String prefix) {
        return transactional(folder, prefix, new SinkFileSystem());
    }

    static Sink<Object> transactional(Path folder, String prefix, SinkFileSystem disk) {
        return new Parts(folder.toAbsolutePath().normalize(), new PartFileNames(prefix), disk);
    }

    private record Parts(Path folder, PartFileNames names, SinkFileSystem disk) implements Sink<Object> {
        @Override
        public Writer<Object> open(Context context) {
            SinkFileSystem.makeFolder(folder);
            return new PartFileWriter(disk, folder, names, context);
        }

        @Override
        public Optional<String> place() {
            return Optional.of("files \"" + names.prefix() + "\" in " + folder);
        }
    }
}
