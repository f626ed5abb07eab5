package dev.gyre.net.http;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.security.Authentication;
import dev.gyre.core.security.Authenticator;
import dev.gyre.net.channel.ConnectionLog;
import dev.gyre.net.channel.ConnectionSlots;
import dev.gyre.net.channel.ReadThrottle;
import dev.gyre.net.gateway.ClientGateway;
import dev.gyre.net.gateway.ClientProtocol;
import dev.gyre.net.http.HttpRoutes.Route;
import dev.gyre.net.security.NodeSecurity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Assembles HTTP requests from their parts. It routes and authenticates each request by its headers, before the body
 * arrives, and keeps only bodies that will reach the service. An unauthenticated client therefore cannot make the node
 * hold a large one.
 */
final class RequestReader extends SimpleChannelInboundHandler<HttpObject> {
    /** A complete request. The body is on the heap, and need not be released. */
    record Request(Route route, ByteBuf body, boolean isKeepAlive) {}

    private final ClientGateway gateway;
    private final NodeSecurity security;
    private final ConnectionLog log;
    private final ConnectionSlots.Slot slot;
    private final ReadThrottle throttle;
    private final HttpRoutes routes;
    private final boolean lacksTls;
    private @Nullable Request partial;

    /**
     * Creates the reader of one connection.
     *
     * @param lacksTls whether the connection is unencrypted although the port requires TLS
     */
    RequestReader(
            ClientGateway gateway,
            NodeSecurity security,
            ConnectionLog log,
            ConnectionSlots.Slot slot,
            ReadThrottle throttle,
            HttpRoutes routes,
            boolean lacksTls) {
        this.gateway = gateway;
        this.security = security;
        this.log = log;
        this.slot = slot;
        this.throttle = throttle;
        this.routes = routes;
        this.lacksTls = lacksTls;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            partial = null;
            context.fireChannelRead(refused(400, ErrorCode.MALFORMED_REQUEST, "this is not a valid HTTP request"));
            return;
        }
        if (part instanceof HttpRequest head) {
            partial = begin(head, context.channel());
        }
        if (part instanceof HttpContent content && partial != null) {
            partial = append(partial, content.content());
            if (part instanceof LastHttpContent) {
                var complete = partial;
                partial = null;
                context.fireChannelRead(complete);
            }
        }
        throttle.buffered(partial == null ? 0 : partial.body().readableBytes());
    }

    private Request begin(HttpRequest head, Channel channel) {
        if (lacksTls) {
            return refused(400, ErrorCode.MALFORMED_REQUEST, "this port accepts only TLS connections: use https://");
        }
        var route = routes.route(head, () -> authenticate(head, channel));
        if (route instanceof Route.Submit(var principal, var job)
                && NodeSecurity.isTrusted(principal)
                && !slot.admitClient()) {
            return refused(
                    503,
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    gateway.tooManyClients().text());
        }
        return new Request(
                route,
                new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 0, Integer.MAX_VALUE),
                HttpUtil.isKeepAlive(head));
    }

    private Authentication authenticate(HttpRequest head, Channel channel) {
        var token = Optional.ofNullable(head.headers().get(HttpHeaderNames.AUTHORIZATION))
                .flatMap(Authenticator::bearerToken);
        var outcome = security.authenticateClient(token, channel);
        if (outcome instanceof Authentication.Rejected(var reason)) {
            security.countFailedAuthentication();
            log.warn("refused a request from " + channel.remoteAddress() + ": " + reason);
        }
        return outcome;
    }

    private static Request append(Request request, ByteBuf content) {
        if (!(request.route() instanceof Route.Submit(var principal, var job))) {
            return request;
        }
        int length = request.body().readableBytes() + content.readableBytes();
        if (!NodeSecurity.isTrusted(principal) && length > ClientProtocol.MAX_UNTRUSTED_BYTES) {
            var text = "a request of more than " + ClientProtocol.MAX_UNTRUSTED_BYTES + " bytes needs credentials";
            return refused(401, ErrorCode.UNAUTHENTICATED, text);
        }
        if (length > ClientProtocol.MAX_LINE_BYTES) {
            var text = "the request is too large: a body may have at most " + ClientProtocol.MAX_LINE_BYTES + " bytes";
            return refused(413, ErrorCode.MALFORMED_REQUEST, text);
        }
        request.body().writeBytes(content);
        return request;
    }

    private static Request refused(int status, ErrorCode code, String text) {
        return new Request(new Route.Reply(() -> HttpReply.error(status, code, text)), Unpooled.EMPTY_BUFFER, false);
    }
}
