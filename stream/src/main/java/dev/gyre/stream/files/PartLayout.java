package dev.gyre.stream.files;

import dev.gyre.stream.io.Compression;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.io.OutputFormat;
import java.util.List;
import java.util.Optional;

/**
 * The content and the place of the files of a {@link FileSink}.
 *
 * @param suffix the end of the file names, without that of the compression
 * @param levels the levels of sub-folders, from the outermost
 */
public record PartLayout<T>(
        OutputFormat<? super T> format, String suffix, Optional<Compression> compression, List<FolderLevel<T>> levels) {
    public String fullSuffix() {
        return suffix + compression.map(Compression::suffix).orElse("");
    }
}
