package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Principal;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.net.HttpRequestReader.Request;
import dev.gyre.net.HttpRoutes.Route;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves the requests of one HTTP connection, on the channel's event loop. The next request is not read or served until
 * the response to the previous one has been written, which keeps responses in order and their memory bounded.
 */
final class HttpServerConnectionHandler extends SimpleChannelInboundHandler<Request> {
    /** How long the service may take to reply. */
    private static final long REPLY_TIMEOUT_SECONDS = 10;

    /** HTTP clients reconnect by themselves, so connections need not be kept for long. */
    private static final Duration MAX_IDLE = Duration.ofMinutes(1);

    private final ConnectionManager wire;
    private final ConnectionSlots.Slot slot;

    /** The first is being served. There are no more than one read brings. */
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    private boolean isAwaitingService;

    HttpServerConnectionHandler(ConnectionManager wire, ConnectionSlots.Slot slot) {
        this.wire = wire;
        this.slot = slot;
    }

    /** Returns a handler that reports idleness. It belongs behind the reader, so that partial requests do not count. */
    static IdleStateHandler idleness(ConnectionLimits limits) {
        return new IdleStateHandler(0, 0, limits.idleTimeoutOfAtMost(MAX_IDLE).toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        slot.keepWhile(() -> isAwaitingService);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Request request) {
        requests.add(request);
        if (requests.size() == 1) {
            serve(context, request);
        }
    }

    private void serve(ChannelHandlerContext context, Request request) {
        context.channel().config().setAutoRead(false);
        slot.renew();
        switch (request.route()) {
            case Route.Reply(var reply) -> respond(context, request, reply.get());
            case Route.Ask(var principal) -> {
                isAwaitingService = true;
                var unused = ask(context, principal, request.body())
                        .thenAcceptAsync(reply -> respond(context, request, reply), context.executor());
            }
        }
    }

    private CompletableFuture<HttpReply> ask(ChannelHandlerContext context, Principal principal, ByteBuf body) {
        var node = wire.own().node();
        var answer = new CompletableFuture<HttpReply>();
        long client = wire.admit(new NodeReplyToHttpAdapter(answer::complete));
        var timeout = context.executor()
                .schedule(
                        () -> answer.complete(HttpReply.error(504, ErrorCode.TIMEOUT, node + " did not reply in time")),
                        REPLY_TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
        try {
            var message = wire.clientText().readBody(body, NodeSecurity.isTrusted(principal));
            var id = new QualifiedClientId(QualifiedClientId.DEFAULT, client, node).id();
            var request = new InboundClientMessage(id, principal, message);
            if (!wire.receive(request, body.readableBytes(), new ReadThrottle(null))) {
                answer.complete(HttpReply.error(
                        503, ErrorCode.TEMPORARILY_UNAVAILABLE, wire.intake().refusal(node)));
            }
        } catch (MalformedLine e) {
            answer.complete(HttpReply.error(400, ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage())));
        }
        return answer.whenComplete((reply, never) -> {
            timeout.cancel(false);
            wire.clientLeft(client);
        });
    }

    private void respond(ChannelHandlerContext context, Request request, HttpReply reply) {
        isAwaitingService = false;
        context.writeAndFlush(reply.toResponse(request.isKeepAlive())).addListener(written -> {
            if (written.isSuccess() && request.isKeepAlive()) {
                context.executor().execute(() -> next(context)); // not recursively, for a long pipeline
            } else {
                FireAndForgetChannelOps.close(context.channel());
            }
        });
    }

    private void next(ChannelHandlerContext context) {
        requests.remove();
        if (requests.isEmpty()) {
            context.channel().config().setAutoRead(true);
        } else {
            serve(context, requests.element());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && !isAwaitingService) {
            FireAndForgetChannelOps.close(context.channel());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        wire.failed(context.channel(), cause);
    }
}
