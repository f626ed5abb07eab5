package dev.gyre.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.stream.io.FileFormat;
import dev.gyre.stream.io.TextFiles;
import dev.gyre.stream.testing.SourceKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;

/**
 * The result of reading a file with the file source.
 *
 * @param rejections the origin and the reason of each rejected row, with the file's folder left out
 */
record Reading<T>(List<T> records, List<String> rejections) {
    static <T> Reading<T> of(Path folder, FileFormat<T> format, String text) throws IOException {
        return of(folder, format, text.getBytes(UTF_8));
    }

    static <T> Reading<T> of(Path folder, FileFormat<T> format, byte[] bytes) throws IOException {
        try (var kit = SourceKit.of(TextFiles.file(write(folder, bytes)).as(format))) {
            var records = kit.run();
            var rejections = kit.rejected().stream()
                    .map(failed -> failed.record().origin().replace(folder + "/", "") + ": "
                            + failed.exception().getMessage())
                    .toList();
            return new Reading<>(records, rejections);
        }
    }

    /** Writes a file that is old, so that the source does not wait for the end of an unterminated line. */
    static Path write(Path folder, byte[] bytes) throws IOException {
        return Files.setLastModifiedTime(Files.write(folder.resolve("input"), bytes), FileTime.fromMillis(0));
    }
}
