package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * What a request over HTTP is answered with.
 *
 * @param type what HTTP calls its content
 */
record HttpReply(int status, String type, String body) {
    static HttpReply json(int status, String body) {
        return new HttpReply(status, "application/json", body);
    }

    /** An error of the node, in the form of those of its service. */
    static HttpReply error(int status, ErrorCode code, String text) {
        var error = Json.MAPPER.createObjectNode().put("type", ErrorBody.TYPE).put("code", code.value());
        return json(status, error.put("text", text).toString());
    }

    /** A text file among the resources of this package. */
    static HttpReply file(String name, String type) {
        try (var file = Objects.requireNonNull(HttpReply.class.getResourceAsStream(name), name)) {
            var text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            return new HttpReply(200, type + "; charset=utf-8", text);
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be read", e);
        }
    }
}
