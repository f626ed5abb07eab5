package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.host.StdioHost;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lines of a client. One that is no message is answered, and ends the connection: whatever the client waits for then, it waits no longer. On the channel's
 * event loop.
 */
final class ClientLineHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** The longest line, as on standard input. */
    static final int MAX_BYTES = StdioHost.MAX_LINE_BYTES;

    /** A client that has read nothing for so long, though answers wait, is cut off. */
    private static final long PATIENCE_SECONDS = 10;

    private static final Logger log = LoggerFactory.getLogger(ClientLineHandler.class);

    private final ConnectionManager wire;
    private final long number;
    private final ClientReplyQueue link;
    private final ReadThrottle reading;
    private long lines;

    /** Begins to speak with a client. */
    ClientLineHandler(ConnectionManager wire, Channel channel) {
        this.wire = wire;
        this.link = new ClientReplyQueue(wire.own().node(), channel);
        this.number = wire.admit(link);
        this.reading = new ReadThrottle(channel);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
        lines++;
        if (!context.channel().isActive() || ClientRequestParser.isBlank(line)) {
            return;
        }
        try {
            var message = wire.clientText().read(line, lines);
            if (!QualifiedClientId.isValid(message.src())) {
                throw new MalformedLine("\"src\" begins with c, is short, and has neither # nor @");
            }
            var own = wire.own().node();
            var request = new InboundClientMessage(new QualifiedClientId(message.src(), number, own).id(), message);
            if (!message.dest().equals(own)) {
                var text = "this is " + own + ", not " + message.dest();
                link.refuse(message.src(), message.msgId(), ErrorCode.NODE_NOT_FOUND, text);
            } else if (!wire.receive(request, line.readableBytes(), reading)) {
                link.refuse(
                        message.src(), message.msgId(), ErrorCode.TEMPORARILY_UNAVAILABLE, InboundSink.refusal(own));
            }
        } catch (MalformedLine e) {
            refuse(context, "line " + lines + " is no message: " + e.getMessage());
        }
    }

    private void refuse(ChannelHandlerContext context, String text) {
        wire.complain("closes the connection of " + context.channel().remoteAddress() + ": " + text);
        link.refuse(QualifiedClientId.DEFAULT, OptionalLong.empty(), ErrorCode.MALFORMED_REQUEST, text);
        link.end();
    }

    /** Tells when answers wait and none has left for a while, not even in part. */
    static IdleStateHandler idleness() {
        return new IdleStateHandler(true, 0, PATIENCE_SECONDS, 0, TimeUnit.SECONDS);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && link.waitingBytes() > 0) {
            link.overflowed();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        reading.setBehind(!context.channel().isWritable());
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        wire.clientLeft(number);
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof TooLongFrameException) {
            refuse(context, "line " + (lines + 1) + " has more than " + MAX_BYTES + " bytes");
        } else {
            // A reset, most often: the client has ended without a word.
            log.debug(
                    "{} lost the connection of {}",
                    wire.own().node(),
                    context.channel().remoteAddress(),
                    cause);
            FireAndForgetChannelOps.close(context.channel());
        }
    }
}
