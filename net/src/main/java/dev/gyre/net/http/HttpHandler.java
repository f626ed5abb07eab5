package dev.gyre.net.http;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Principal;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.net.channel.Channels;
import dev.gyre.net.channel.ConnectionLog;
import dev.gyre.net.channel.ConnectionSlots;
import dev.gyre.net.channel.ReadThrottle;
import dev.gyre.net.gateway.ClientGateway;
import dev.gyre.net.http.HttpRoutes.Route;
import dev.gyre.net.http.RequestReader.Request;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves the requests of one HTTP connection, on the channel's event loop. The next request is not read or served until
 * the response to the previous one has been written, which keeps responses in order and their memory bounded.
 */
final class HttpHandler extends SimpleChannelInboundHandler<Request> {
    /** How long the service may take to reply. */
    static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    private final ClientGateway gateway;
    private final ConnectionLog log;
    private final ConnectionSlots.Slot slot;
    private final ReadThrottle throttle;

    /**
     * The request that is being served, followed by pipelined ones. Reading pauses, so they come from one read at most.
     */
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    private boolean isAwaitingService;

    HttpHandler(ClientGateway gateway, ConnectionLog log, ConnectionSlots.Slot slot, ReadThrottle throttle) {
        this.gateway = gateway;
        this.log = log;
        this.slot = slot;
        this.throttle = throttle;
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
        throttle.setHeld(true);
        slot.renew();
        switch (request.route()) {
            case Route.Reply(var reply) -> respond(context, request, reply.get());
            case Route.Submit(var principal, var job) -> {
                isAwaitingService = true;
                var response = job.map(route -> submit(context, principal, route.toMessage(), route.timeout())
                                .thenApplyAsync(JobRequest::unwrap, context.executor()))
                        .orElseGet(() -> submit(context, principal, request.body(), REPLY_TIMEOUT));
                var unused = response.thenAcceptAsync(reply -> respond(context, request, reply), context.executor());
                request.body().capacity(0); // it has been parsed, and the request may stay open for long
            }
        }
    }

    private CompletableFuture<HttpReply> submit(
            ChannelHandlerContext context, Principal principal, ByteBuf body, Duration limit) {
        var response = new CompletableFuture<HttpReply>();
        long connection = gateway.register(new HttpReplyQueue(gateway.replyBudget(), response::complete));
        Runnable giveUp = () -> response.complete(
                HttpReply.error(
                        504,
                        ErrorCode.TIMEOUT,
                        gateway.nodeId() + " did not reply within " + limit.toSeconds()
                                + " seconds. The request may still be carried out; /health/ready shows whether the node is stalled"));
        var timeout = context.executor().schedule(giveUp, limit.toNanos(), TimeUnit.NANOSECONDS);
        try {
            gateway.submitBody(connection, principal, body, throttle)
                    .ifPresent(refusal -> response.complete(HttpReply.error(503, refusal)));
        } catch (MalformedLine e) {
            response.complete(HttpReply.error(400, ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage())));
        }
        return response.whenComplete((reply, never) -> {
            timeout.cancel(false);
            gateway.unregister(connection);
        });
    }

    private void respond(ChannelHandlerContext context, Request request, HttpReply reply) {
        isAwaitingService = false;
        var response = reply.toResponse(request.isKeepAlive());
        int bytes = response.content().readableBytes();
        gateway.replyBudget().add(bytes);
        context.writeAndFlush(response).addListener(written -> {
            gateway.replyBudget().add(-bytes);
            if (written.isSuccess() && request.isKeepAlive()) {
                context.executor().execute(() -> next(context)); // recursion would overflow on a long pipeline
            } else {
                Channels.close(context.channel());
            }
        });
    }

    private void next(ChannelHandlerContext context) {
        requests.remove();
        if (requests.isEmpty()) {
            throttle.setHeld(false);
        } else {
            serve(context, requests.element());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && !isAwaitingService) {
            Channels.close(context.channel());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.failed(context.channel(), cause);
        Channels.close(context.channel());
    }
}
