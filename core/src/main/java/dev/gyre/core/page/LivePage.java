package dev.gyre.core.page;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/** The files of the live page. They hold no data of a node or a job, so anybody may fetch them. */
public final class LivePage {
    /** The page may load only what comes from its server, and may not be embedded in another page. */
    public static final String POLICY = "default-src 'self'; img-src data:; frame-ancestors 'none'";

    /** A file, with its media type. */
    public record File(String type, String text) {}

    private LivePage() {}

    /** Returns the file at the path of a request, if there is one. */
    public static Optional<File> file(String path) {
        return switch (path) {
            case "/" -> Optional.of(Files.HTML);
            case "/page.css" -> Optional.of(Files.STYLES);
            case "/page.js" -> Optional.of(Files.MAIN);
            case "/page-common.js" -> Optional.of(Files.COMMON);
            case "/page-node.js" -> Optional.of(Files.NODE);
            case "/page-job.js" -> Optional.of(Files.JOB);
            default -> Optional.empty();
        };
    }

    /** The files, which are read on first use. */
    private static final class Files {
        static final File HTML = read("page.html", "text/html");
        static final File STYLES = read("page.css", "text/css");
        static final File MAIN = read("page.js", "text/javascript");
        static final File COMMON = read("page-common.js", "text/javascript");
        static final File NODE = read("page-node.js", "text/javascript");
        static final File JOB = read("page-job.js", "text/javascript");

        private static File read(String name, String type) {
            try (var file = Objects.requireNonNull(LivePage.class.getResourceAsStream(name), name)) {
                return new File(type + "; charset=utf-8", new String(file.readAllBytes(), StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(name + " cannot be read", e);
            }
        }
    }
}
