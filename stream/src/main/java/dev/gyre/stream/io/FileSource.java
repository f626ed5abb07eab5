package dev.gyre.stream.io;

import dev.gyre.core.Problem;
import dev.gyre.core.StorageException;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.files.FileLocator;
import dev.gyre.stream.files.FileNameFilter;
import dev.gyre.stream.files.FileOptions;
import dev.gyre.stream.files.FilePosition;
import dev.gyre.stream.files.FileSourcePartition;
import dev.gyre.stream.files.FileStat;
import dev.gyre.stream.files.FolderColumns;
import dev.gyre.stream.files.InputFolderScanner;
import dev.gyre.stream.files.OriginParser;
import dev.gyre.stream.files.SinkFileSystem;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A source of the records that a {@link FileFormat} makes of text files. It is created by {@link TextFiles#as}, and
 * finds, follows and decodes its files as {@link TextFiles} describes. Instances are immutable.
 *
 * @param <T> the type of the records
 */
public final class FileSource<T> implements Source<T> {
    /** The one device that is accepted as input. It reads as an empty file. */
    private static final Path DEV_NULL = Path.of("/dev/null");

    private static final Map<String, String> IDENTITY = Map.of("connector", "text files");

    private final FileOptions options;
    private final FileFormat<T> format;
    /** The folder of a source that reads one; empty for a single file. */
    private final Optional<InputFolderScanner> folder;

    FileSource(FileOptions options, FileFormat<T> format) {
        this.options = options;
        this.format = Objects.requireNonNull(format, "format");
        this.folder = options.isSingleFile()
                ? Optional.empty()
                : Optional.of(new InputFolderScanner(options.path(), options.filter()));
    }

    /**
     * Returns a source of the same records with their files and line numbers. It has the same positions, so a job can
     * change from one to the other. Register {@link FileRecord} if such records are stored or sent to other nodes.
     */
    public FileSource<FileRecord<T>> withOrigin() {
        return new FileSource<>(options, new WithOrigin<>(format));
    }

    private record WithOrigin<T>(FileFormat<T> format) implements FileFormat<FileRecord<T>> {
        @Override
        public Parser<FileRecord<T>> newParser() {
            return new OriginParser<>(format.newParser());
        }

        @Override
        public Parser<FileRecord<T>> newParser(Map<String, Optional<String>> folderColumns) {
            return new OriginParser<>(format.newParser(folderColumns));
        }
    }

    @Override
    public List<String> partitions() {
        if (folder.isPresent()) {
            return options.following().isPresent()
                    ? folder.get().newNames()
                    : folder.get().names();
        }
        var path = options.path();
        if (Files.isDirectory(path)) {
            throw new StorageException(
                    StorageException.Kind.FAILED, path + " is a folder; use TextFiles.in(…) to read all its files");
        }
        if (isDevice(path) && !path.equals(DEV_NULL)) {
            throw new StorageException(
                    StorageException.Kind.FAILED,
                    path + " is a pipe or a device, which cannot be replayed after a failure; write its data to a file,"
                            + " and read that");
        }
        return List.of(FileNameFilter.nameOf(path));
    }

    private static boolean isDevice(Path path) {
        return SinkFileSystem.on(path, "read", () -> {
            try {
                return Files.readAttributes(path, BasicFileAttributes.class).isOther();
            } catch (NoSuchFileException e) {
                return false;
            }
        });
    }

    @Override
    public boolean isBounded() {
        return options.following().isEmpty();
    }

    @Override
    public Optional<Duration> listedEvery() {
        return options.isSingleFile() ? Optional.empty() : options.following();
    }

    @Override
    public Optional<Refresh> refreshPartitions() {
        folder.ifPresent(InputFolderScanner::expectExtraListing);
        return Optional.of(Refresh.DONE);
    }

    /** Returns true, so that reading resumes in a file that disappears and returns. */
    @Override
    public boolean remembersPartitions() {
        return true;
    }

    @Override
    public boolean selectsPartition(String partition) {
        return options.isSingleFile()
                ? partition.equals(FileNameFilter.nameOf(options.path()))
                : options.filter().selects(options.path().getFileSystem().getPath(partition));
    }

    /** Returns a finding if the latest listing of the folder has skipped entries that may be meant as input. */
    @Override
    public List<Problem> sourceFindings() {
        return folder.flatMap(InputFolderScanner::warning).stream().toList();
    }

    /**
     * Returns the kind of this source. The path is not included, because positions recognize their files by content,
     * so that the input may be moved or restored from a backup. Nor is the format, of which positions contain nothing.
     */
    @Override
    public Map<String, String> snapshotIdentity() {
        return IDENTITY;
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException if this source reads a single file that does not exist and has never been read
     */
    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        var file = options.file(name);
        if (options.isSingleFile() && position.isEmpty() && FileStat.at(file).isEmpty()) {
            throw SinkFileSystem.missing(file);
        }
        return open(
                name,
                position.map(stored -> FilePosition.of(stored, file))
                        .orElseGet(() -> listed(
                                name,
                                options.rotation().includesRotated() ? FilePosition.DISCOVERED : FilePosition.START)));
    }

    /** Opens a new file of a folder. If it is a log that has been rotated already, its rotated files are read first. */
    @Override
    public Partition<T> openDiscovered(String name) {
        return options.isSingleFile()
                ? open(name, Optional.empty())
                : open(name, listed(name, FilePosition.DISCOVERED));
    }

    /**
     * Notes in the first position of a folder's file that it has lines, so that they are missed if it is gone. A file that is gone
     * already stems from an earlier listing. That counts only for a bounded source, since a followed file may have a new name.
     */
    private FilePosition listed(String name, FilePosition start) {
        if (folder.isEmpty()) {
            return start;
        }
        var file = folder.get().listed(name).or(() -> FileStat.at(options.file(name)));
        return start.withUnread(file.map(stat -> stat.size() > 0).orElse(isBounded()));
    }

    private Partition<T> open(String name, FilePosition start) {
        var columns = FolderColumns.of(name);
        return new FileSourcePartition<>(
                new FileLocator(name, options, folder), start, options, () -> format.newParser(columns));
    }

    /** Returns the files of this source as this machine sees them. */
    SharedFolders.Input files() {
        return new LocalFiles(this);
    }

    private record LocalFiles(FileSource<?> source) implements SharedFolders.Input {
        @Override
        public Path folder() {
            var path = source.options.path().toAbsolutePath();
            return source.options.isSingleFile() ? Objects.requireNonNullElse(path.getParent(), path) : path;
        }

        @Override
        public List<String> list(boolean isFirstRun) {
            var names = source.partitions();
            if (!source.options.isSingleFile() || exists(names.getFirst())) {
                return names;
            }
            if (isFirstRun) {
                throw SinkFileSystem.missing(source.options.path());
            }
            return List.of();
        }

        @Override
        public boolean exists(String partition) {
            return FileStat.at(source.options.file(partition)).isPresent();
        }
    }
}
