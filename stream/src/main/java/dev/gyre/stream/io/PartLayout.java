package dev.gyre.stream.io;

import java.util.List;
import java.util.Optional;

/**
 * The content and the place of the files of a {@link FileSink}.
 *
 * @param suffix the end of the file names, without that of the compression
 * @param levels the levels of sub-folders, from the outermost
 */
record PartLayout<T>(
        OutputFormat<? super T> format, String suffix, Optional<Compression> compression, List<FolderLevel<T>> levels) {
    String fullSuffix() {
        return suffix + compression.map(Compression::suffix).orElse("");
    }
}
