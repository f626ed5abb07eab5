package dev.gyre.net.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.Json;
import dev.gyre.core.page.LivePage;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * The response to an HTTP request.
 *
 * @param type the media type of the body
 * @param headers further headers, beyond those that every response has
 */
record HttpReply(int status, String type, String body, Map<String, String> headers) {
    static HttpReply json(int status, String body) {
        var reply = new HttpReply(status, "application/json", body, Map.of());
        return status == 401 ? reply.withHeader("WWW-Authenticate", "Bearer realm=\"gyre\"") : reply;
    }

    HttpReply withHeader(String name, String value) {
        var all = new TreeMap<>(headers);
        all.put(name, value);
        return new HttpReply(status, type, body, all);
    }

    FullHttpResponse toResponse(boolean isKeepAlive) {
        var bytes = Unpooled.wrappedBuffer((body.endsWith("\n") ? body : body + "\n").getBytes(StandardCharsets.UTF_8));
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), bytes);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                .set(HttpHeaderNames.CONTENT_LENGTH, bytes.readableBytes())
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, LivePage.POLICY);
        headers.forEach(response.headers()::set);
        HttpUtil.setKeepAlive(response, isKeepAlive);
        return response;
    }

    /** Returns an error of the host, in the same form as those of the service. */
    static HttpReply error(int status, ErrorCode code, String text) {
        return error(status, new RpcError(code, text));
    }

    static HttpReply error(int status, RpcError error) {
        var body = Json.MAPPER.createObjectNode().put("type", ErrorBody.TYPE);
        body.setAll(Json.MAPPER.<ObjectNode>valueToTree(ErrorBody.of(error)));
        return json(status, body.toString());
    }

    /** Returns a text file among the resources of this package. */
    static HttpReply of(LivePage.File file) {
        return new HttpReply(200, file.type(), file.text(), Map.of());
    }
}
