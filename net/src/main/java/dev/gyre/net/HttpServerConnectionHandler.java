package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.codec.MalformedLine;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests over HTTP: to the service, whose bodies are those of messages, and of operators. One is served at a time on each connection, so that answers have the order
 * of requests. On the channel's event loop.
 */
final class HttpServerConnectionHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** Longer than a service takes that still works. */
    private static final long PATIENCE_SECONDS = 10;

    /** A connection on which no whole request has come for so long is closed. */
    private static final int IDLE_SECONDS = 60;

    /** The page of a node may use what comes from the node, and be shown in no other page. */
    private static final String POLICY = "default-src 'self'; img-src data:; frame-ancestors 'none'";

    /** The files of the page that shows operators how the nodes stand, by path. The page asks its node each second: {@code /status}, and the service for its replicas if it has any. */
    private static final Map<String, HttpReply> PAGE = Map.of(
            "/", HttpReply.file("page.html", "text/html"),
            "/page.css", HttpReply.file("page.css", "text/css"),
            "/page.js", HttpReply.file("page.js", "text/javascript"));

    /** What a node tells operators. */
    interface Operations {
        boolean isReady();

        String status();

        /** All meters, as Prometheus reads them. */
        String metrics();
    }

    /** Tells when no request comes. It stands behind what puts them together, so parts of one do not count. */
    static IdleStateHandler idleness() {
        return new IdleStateHandler(IDLE_SECONDS, 0, 0, TimeUnit.SECONDS);
    }

    private final ConnectionManager wire;
    private final Operations operations;
    private final HttpOriginGuard guard;
    private final ArrayDeque<FullHttpRequest> waiting = new ArrayDeque<>();
    private @Nullable FullHttpRequest served;
    /** The number of the request that is served: an answer to an earlier one comes too late. */
    private long turn;

    private Runnable afterAnswer = () -> {};

    HttpServerConnectionHandler(ConnectionManager wire, Operations operations, HttpOriginGuard guard) {
        super(false);
        this.wire = wire;
        this.operations = operations;
        this.guard = guard;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (served != null) {
            waiting.add(request); // there are no more of them than one read brings
        } else {
            serve(context, request);
        }
    }

    private void serve(ChannelHandlerContext context, FullHttpRequest request) {
        served = request;
        turn++;
        context.channel().config().setAutoRead(false);
        if (request.decoderResult().isFailure()) {
            reply(context, turn, HttpReply.error(400, ErrorCode.MALFORMED_REQUEST, "that is no request of HTTP"));
            return;
        }
        var refusal = guard.refusal(request.headers());
        var path = request.uri().split("\\?", 2)[0];
        if (refusal.isPresent()) {
            reply(context, turn, HttpReply.error(403, ErrorCode.MALFORMED_REQUEST, refusal.get()));
        } else if (request.method().equals(HttpMethod.POST) && path.equals("/")) {
            ask(context, request);
        } else if (request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD)) {
            reply(context, turn, get(path));
        } else {
            reply(context, turn, notHere(405, path));
        }
    }

    private HttpReply get(String path) {
        return switch (path) {
            case "/health/live" -> health(true);
            case "/health/ready" -> health(operations.isReady());
            case "/status" -> HttpReply.json(200, operations.status());
            case "/metrics" -> new HttpReply(200, "text/plain; version=0.0.4; charset=utf-8", operations.metrics());
            default -> PAGE.getOrDefault(path, notHere(404, path));
        };
    }

    private static HttpReply health(boolean isUp) {
        return isUp ? HttpReply.json(200, "{\"status\":\"up\"}") : HttpReply.json(503, "{\"status\":\"down\"}");
    }

    private static HttpReply notHere(int status, String path) {
        var text = "there is nothing at " + path + ": POST the body of a message to /, or GET /, /health/live,"
                + " /health/ready, /status or /metrics";
        return HttpReply.error(status, ErrorCode.NOT_SUPPORTED, text);
    }

    private void ask(ChannelHandlerContext context, FullHttpRequest request) {
        long number = turn;
        var own = wire.own().node();
        Consumer<HttpReply> answer = reply -> reply(context, number, reply);
        long client = wire.admit(
                new NodeReplyToHttpAdapter(reply -> context.executor().execute(() -> answer.accept(reply))));
        Runnable giveUp = () -> answer.accept(HttpReply.error(504, ErrorCode.TIMEOUT, own + " did not reply in time"));
        var late = context.executor().schedule(giveUp, PATIENCE_SECONDS, TimeUnit.SECONDS);
        afterAnswer = () -> {
            late.cancel(false);
            wire.clientLeft(client);
        };
        try {
            var message = wire.clientText().readBody(request.content(), client);
            var id = new QualifiedClientId(QualifiedClientId.DEFAULT, client, own).id();
            int size = request.content().readableBytes();
            if (!wire.receive(new InboundClientMessage(id, message), size, new ReadThrottle(null))) {
                answer.accept(HttpReply.error(503, ErrorCode.TEMPORARILY_UNAVAILABLE, InboundSink.refusal(own)));
            }
        } catch (MalformedLine e) {
            answer.accept(HttpReply.error(400, ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage())));
        }
    }

    /** Answers a request, if nothing has yet, and goes on to the next. */
    private void reply(ChannelHandlerContext context, long number, HttpReply reply) {
        var request = served;
        if (request == null || number != turn) {
            return;
        }
        served = null;
        afterAnswer.run();
        afterAnswer = () -> {};
        var body = reply.body();
        var bytes = Unpooled.copiedBuffer(body.endsWith("\n") ? body : body + "\n", StandardCharsets.UTF_8);
        var response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()), bytes);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, reply.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, bytes.readableBytes())
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY);
        boolean isLast =
                !HttpUtil.isKeepAlive(request) || request.decoderResult().isFailure();
        HttpUtil.setKeepAlive(response, !isLast);
        request.release();
        FireAndForgetChannelOps.send(context.channel(), response);
        if (isLast) {
            FireAndForgetChannelOps.finish(context.channel());
        } else if (!waiting.isEmpty()) {
            serve(context, waiting.remove());
        } else {
            context.channel().config().setAutoRead(true);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && served == null) {
            FireAndForgetChannelOps.close(context.channel());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (served != null) {
            served.release();
            served = null;
            afterAnswer.run();
        }
        waiting.forEach(FullHttpRequest::release);
        waiting.clear();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        FireAndForgetChannelOps.close(context.channel()); // broken off, most often
    }
}
