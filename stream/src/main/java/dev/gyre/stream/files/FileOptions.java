package dev.gyre.stream.files;

import dev.gyre.stream.io.TextFiles;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options of a file source, which {@link TextFiles} documents.
 *
 * @param path the file or the folder
 * @param isSingleFile whether the source reads one file rather than a whole folder
 * @param filter selects the files of a folder
 * @param following the interval at which to check for more data, or empty for a bounded source
 * @param charset the charset of files without a byte order mark, or empty for UTF-8
 * @param lastLineAfter how long a file must be unchanged before an unterminated last line is emitted, or empty for the
 *     default
 * @param rotation how to follow a log that is rotated
 */
public record FileOptions(
        Path path,
        boolean isSingleFile,
        FileNameFilter filter,
        Optional<Duration> following,
        Optional<Charset> charset,
        Optional<Duration> lastLineAfter,
        Rotation rotation) {
    /** The value of {@code lastLineAfter} for a source that emits only whole lines. */
    public static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

    /**
     * The options for rotated logs.
     *
     * @param folders further folders in which to look for rotated files
     * @param writeWait how long a rotated file may still be written after the next one has content
     * @param skipsLostLines whether to continue if the file of a position cannot be found
     * @param includesRotated whether the logs of the first listing are read from their oldest rotated files
     */
    public record Rotation(List<Path> folders, Duration writeWait, boolean skipsLostLines, boolean includesRotated) {
        /** The wait is long enough for the processes of a server to reopen their log one after another. */
        static final Rotation DEFAULT = new Rotation(List.of(), Duration.ofSeconds(5), false, false);

        public Rotation withFolder(Path folder) {
            var all = Stream.concat(folders.stream(), Stream.of(folder)).toList();
            return new Rotation(all, writeWait, skipsLostLines, includesRotated);
        }

        public Rotation withWriteWait(Duration value) {
            return new Rotation(folders, value, skipsLostLines, includesRotated);
        }

        public Rotation withSkipsLostLines() {
            return new Rotation(folders, writeWait, true, includesRotated);
        }

        public Rotation withIncludesRotated() {
            return new Rotation(folders, writeWait, skipsLostLines, true);
        }
    }

    public static FileOptions of(Path path, boolean isSingleFile) {
        var filter = FileNameFilter.all(path.getFileSystem());
        return new FileOptions(
                path, isSingleFile, filter, Optional.empty(), Optional.empty(), Optional.empty(), Rotation.DEFAULT);
    }

    /** Returns the file of a partition. */
    public Path file(String partition) {
        return isSingleFile ? path : path.resolve(partition);
    }

    public FileOptions withFilter(FileNameFilter value) {
        return new FileOptions(path, isSingleFile, value, following, charset, lastLineAfter, rotation);
    }

    public FileOptions withFollowing(Duration value) {
        return new FileOptions(path, isSingleFile, filter, Optional.of(value), charset, lastLineAfter, rotation);
    }

    public FileOptions withCharset(Charset value) {
        return new FileOptions(path, isSingleFile, filter, following, Optional.of(value), lastLineAfter, rotation);
    }

    public FileOptions withLastLineAfter(Duration value) {
        return new FileOptions(path, isSingleFile, filter, following, charset, Optional.of(value), rotation);
    }

    public FileOptions withRotation(Rotation value) {
        return new FileOptions(path, isSingleFile, filter, following, charset, lastLineAfter, value);
    }
}
