package dev.gyre.net.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.codec.Json;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.TreeMap;

/**
 * A request for one of the routes of a job. The host knows none of them: it passes the request to the service as a message,
 * and the service's reply contains the response.
 *
 * @param path the path without the prefix
 */
record JobRequest(String method, String path, String query) {
    static final String PREFIX = "/job";

    /** Returns how long the service may take. The job has timeouts of its own, but none while its thread is stuck. */
    Duration timeout() {
        return switch (path) {
            case "/savepoint", "/delete-savepoint" -> Duration.ofHours(1);
            case "/query" -> Duration.ofMinutes(2);
            default -> method.equals("POST") ? Duration.ofMinutes(2) : HttpHandler.REPLY_TIMEOUT;
        };
    }

    ByteBuf toMessage() {
        var message = Json.MAPPER
                .createObjectNode()
                .put("type", "job_route")
                .put("method", method)
                .put("path", path)
                .put("query", query);
        return Unpooled.wrappedBuffer(message.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the response in the service's reply. An error of the host or of the node is passed on as it is. */
    static HttpReply unwrap(HttpReply reply) {
        try {
            var json = Json.MAPPER.readTree(reply.body());
            if (reply.status() != 200) {
                return json.path("code").asInt() == ErrorCode.NOT_SUPPORTED.value()
                        ? HttpReply.error(400, ErrorCode.NOT_SUPPORTED, "this node runs no job")
                        : reply;
            }
            var headers = new TreeMap<String, String>();
            json.path("headers")
                    .properties()
                    .forEach(header ->
                            headers.put(header.getKey(), header.getValue().asText()));
            return new HttpReply(
                    json.path("status").asInt(500),
                    json.path("contentType").asText(),
                    json.path("body").asText(),
                    headers);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("the node has written a reply that it cannot read", e);
        }
    }
}
