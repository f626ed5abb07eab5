package dev.gyre.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;

/**
 * A file of the page that shows operators how the nodes stand. The page asks its node each second: {@code /status}, and the service for its replicas if it has any.
 *
 * @param type what HTTP calls its content
 */
record StatusPageFile(String type, String text) {
    /** By path. */
    static final Map<String, StatusPageFile> ALL = Map.of(
            "/", read("page.html", "text/html"),
            "/page.css", read("page.css", "text/css"),
            "/page.js", read("page.js", "text/javascript"));

    private static StatusPageFile read(String name, String type) {
        try (var file = Objects.requireNonNull(StatusPageFile.class.getResourceAsStream(name), name)) {
            return new StatusPageFile(
                    type + "; charset=utf-8", new String(file.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be read", e);
        }
    }
}
