package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Principal;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.LineEncoder;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.LineWriteBuffer;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.host.StdioHost;
import dev.gyre.core.security.Authentication;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves one client of the JSON-lines port, on the channel's event loop.
 *
 * <p>The connection is pending until its client is trusted: by its certificate, by a token, or because the node has no
 * client authentication. It is then admitted as soon as there is room. Until then its lines are short and its time is
 * limited. Credentials are checked again every second, so that revoking them ends the connection.
 *
 * <p>A rejected connection is not closed at once. The client may have pipelined requests, and would not know whether
 * they were executed, so each line is answered with the same definite error for a moment longer.
 */
final class ClientLineHandler extends SimpleChannelInboundHandler<Object> {
    /** The longest line, as on standard input. */
    static final int MAX_BYTES = StdioHost.MAX_LINE_BYTES;

    /** The longest line or HTTP body of a client that is not trusted. It has room for the longest token. */
    static final int MAX_UNTRUSTED_BYTES = 16 << 10;

    /** A client that has read nothing for this long, although answers are waiting, is disconnected. */
    private static final long WRITE_TIMEOUT_SECONDS = 10;

    /** The number of ticks for which a rejected connection stays open; the first may come at once. */
    private static final int REJECTED_TICKS = 2;

    private final ConnectionManager wire;
    private final ConnectionSlots.Slot slot;
    private final Channel channel;
    private final String node;
    private final ClientReplyQueue replies;
    private final long number;
    private final ReadThrottle reading;
    private final ClientActivity activity;
    private @Nullable Future<?> ticks;
    private long lines;
    private Optional<String> token = Optional.empty();
    private Authentication authentication;
    private boolean isAdmitted;
    private @Nullable RpcError rejection;
    private int rejectedTicks;
    private boolean isClosing;

    ClientLineHandler(ConnectionManager wire, ConnectionSlots.Slot slot, Channel channel) {
        this.wire = wire;
        this.slot = slot;
        this.channel = channel;
        this.node = wire.own().node();
        this.replies = new ClientReplyQueue(channel, this::sent, wire::complain);
        this.number = wire.admit(replies);
        this.reading = new ReadThrottle(channel);
        this.activity = new ClientActivity(wire.slots().limits().idleTimeout());
        this.authentication = wire.security().authenticate(token, channel);
    }

    /** Returns a handler that reports when no byte of an answer has been written for a while. */
    static IdleStateHandler writeIdleness() {
        return new IdleStateHandler(true, 0, WRITE_TIMEOUT_SECONDS, 0, TimeUnit.SECONDS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        slot.keepWhile(activity::hasOpenRequests);
        long tick = ClientActivity.TICK.toNanos();
        ticks = context.executor().scheduleWithFixedDelay(this::tick, tick, tick, TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> closed());
    }

    private void closed() {
        wire.clientLeft(number);
        if (ticks != null) {
            ticks.cancel(false);
        }
    }

    /** Returns the limit for a line that has this length so far. Only an admitted client may hold a long one. */
    int maxLineBytes(int length) {
        activity.received();
        if (length > MAX_UNTRUSTED_BYTES) {
            admitIfTrusted();
        }
        return isAdmitted && rejection == null ? MAX_BYTES : MAX_UNTRUSTED_BYTES;
    }

    private boolean isTrusted() {
        return authentication instanceof Authentication.Accepted(var principal) && NodeSecurity.isTrusted(principal);
    }

    private void admitIfTrusted() {
        if (!isAdmitted && rejection == null && isTrusted()) {
            isAdmitted = slot.admitClient();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object next) {
        lines++;
        if (isClosing || !channel.isActive()) {
            return;
        }
        if (next instanceof ClientLineDecoder.TooLong line) {
            refuse(line);
        } else if (next instanceof ByteBuf line && !ClientRequestParser.isBlank(line)) {
            admitIfTrusted();
            if (rejection != null) {
                answer(QualifiedClientId.DEFAULT, MsgIdScanner.scan(line), rejection);
                if (!isAdmitted) {
                    rejectedTicks = 0; // the deadline of a pending connection ends this
                }
            } else {
                read(line);
            }
        }
    }

    private void read(ByteBuf line) {
        try {
            var message = wire.clientText().read(line, lines, isAdmitted);
            if (!QualifiedClientId.isValid(message.src())) {
                throw new MalformedLine("\"src\" begins with c, is short, and has neither #, @ nor control characters");
            }
            if (!message.dest().equals(node)) {
                answer(message, ErrorCode.NODE_NOT_FOUND, "this is " + node + ", not " + message.dest());
            } else if (isAuthentication(message)) {
                authenticate(message, ClientRequestParser.token(line));
            } else {
                request(message, line.readableBytes());
            }
        } catch (MalformedLine e) {
            // The parser's message may quote the line, and so a token: only the client gets it.
            var text = "line " + lines + " is no message";
            wire.complain("closes the connection of " + channel.remoteAddress() + ": " + text);
            answer(
                    QualifiedClientId.DEFAULT,
                    MsgIdScanner.scan(line),
                    new RpcError(ErrorCode.MALFORMED_REQUEST, text + ": " + e.getMessage()));
            close();
        }
    }

    /** A service may have a message of the same name, which it gets from clients that are trusted already. */
    private boolean isAuthentication(LineMessage message) {
        return HostRequest.AUTHENTICATE.is(message.type())
                && !(isTrusted() && wire.intake().protocolOf(message.type()) != null);
    }

    private void authenticate(LineMessage message, String presented) {
        token = Optional.of(presented);
        checkCredentials();
        admitIfTrusted();
        if (rejection != null) {
            answer(message.src(), message.msgId(), rejection);
        } else {
            FireAndForgetChannelOps.send(
                    channel, HostRequest.AUTHENTICATE.confirmation(node, message.src(), message.msgId()));
        }
    }

    private void checkCredentials() {
        authentication = wire.security().authenticate(token, channel);
        if (authentication instanceof Authentication.Rejected(var reason)) {
            rejectCredentials(reason);
        }
    }

    private void rejectCredentials(String reason) {
        wire.countFailedAuthentication();
        reject(ErrorCode.UNAUTHENTICATED, reason);
    }

    private void request(LineMessage message, int bytes) {
        switch (authentication) {
            case Authentication.Accepted(var principal) -> request(message, bytes, principal);
            case Authentication.Rejected(var reason) -> {
                rejectCredentials(reason); // of a certificate, which a token could still have replaced
                answer(message, ErrorCode.UNAUTHENTICATED, reason);
            }
        }
    }

    private void request(LineMessage message, int bytes, Principal principal) {
        if (!isAdmitted && (isTrusted() || !wire.security().mayAsk(principal))) {
            answer(message.src(), message.msgId(), notAdmitted());
            return;
        }
        var id = new QualifiedClientId(message.src(), number, node).id();
        if (!wire.receive(new InboundClientMessage(id, principal, message), bytes, reading)) {
            answer(message, ErrorCode.TEMPORARILY_UNAVAILABLE, wire.intake().refusal(node));
        } else if (message.inReplyTo().isEmpty()) {
            activity.requested(message.msgId().isPresent());
            if (!isAdmitted) {
                slot.renew();
            }
        }
    }

    private RpcError notAdmitted() {
        if (isTrusted()) {
            return new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, wire.tooManyClients());
        }
        return new RpcError(
                ErrorCode.UNAUTHENTICATED,
                node + " requires authentication: present a token (--token-file, GYRE_TOKEN, or a first line"
                        + " {\"type\":\"authenticate\",\"token\":\"...\"}) or a client certificate from its authority");
    }

    private void refuse(ClientLineDecoder.TooLong line) {
        var error = rejection;
        if (error == null && isAdmitted) {
            error = new RpcError(
                    ErrorCode.MALFORMED_REQUEST,
                    "the request in line " + lines + " is too large: a line has at most " + MAX_BYTES + " bytes");
        } else if (error == null) {
            error = notAdmitted();
        }
        answer(QualifiedClientId.DEFAULT, line.msgId(), error);
        if (!line.isComplete() || line.msgId().isEmpty()) {
            wire.complain("closes the connection of " + channel.remoteAddress() + ": " + error.text());
            close();
        }
    }

    /** Answers all further lines with this error, and closes the connection soon. */
    void reject(ErrorCode code, String text) {
        wire.complain("refuses a connection of " + channel.remoteAddress() + ": " + text);
        rejection = new RpcError(code, text);
    }

    private void answer(LineMessage request, ErrorCode code, String text) {
        answer(request.src(), request.msgId(), new RpcError(code, text));
    }

    private void answer(String client, OptionalLong msgId, RpcError error) {
        var line = new LineWriteBuffer();
        var body = new ErrorBody(error.code().value(), error.text());
        new LineEncoder(line).encode(node, client, OptionalLong.empty(), msgId, body, ErrorBody.TYPES);
        FireAndForgetChannelOps.send(channel, line.drain());
    }

    private void sent(int replyCount, int otherCount) {
        activity.sent(replyCount, otherCount);
        if (activity.isFinished()) {
            close();
        }
    }

    private void tick() {
        if (rejection != null) {
            if (++rejectedTicks >= REJECTED_TICKS) {
                FireAndForgetChannelOps.close(channel);
            }
            return;
        }
        if (isTrusted() && wire.security().authenticator().isEnabled()) {
            checkCredentials();
            if (rejection != null) {
                answer(QualifiedClientId.DEFAULT, OptionalLong.empty(), rejection);
                return;
            }
        }
        if (reading.isPaused()) {
            activity.received(); // the silence is this side's doing
        } else if (activity.tick(wire.slots().isFull())) {
            close();
        }
    }

    /** Closes the connection once the answers that it has been given are written. */
    private void close() {
        if (!isClosing) {
            isClosing = true;
            replies.end();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            activity.inputClosed();
            if (activity.isFinished()) {
                close();
            }
        } else if (event instanceof IdleStateEvent
                && (replies.waitingBytes() > 0 || isClosing || !channel.isWritable())) {
            replies.overflowed();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        reading.setBehind(!channel.isWritable());
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        wire.failed(channel, cause);
    }
}
