package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a peer sends on the connection that it has made. On the channel's event loop. */
final class InboundPeerHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger log = LoggerFactory.getLogger(InboundPeerHandler.class);

    private final ConnectionManager wire;
    private final String peer;
    private final ReadThrottle reading;
    private final FrameDecoder frames = new FrameDecoder();

    InboundPeerHandler(ConnectionManager wire, String peer, ReadThrottle reading) {
        this.reading = reading;
        this.wire = wire;
        this.peer = peer;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) throws Frame.Malformed {
        frames.read(in, this::take);
    }

    private void take(Frame frame, int size) {
        // One that does not fit is counted, and lost: who waits for an answer asks again.
        var unused = wire.receive(
                InboundPeerMessage.of(peer, wire.own().node(), frame, wire.intake()::protocolOf), size, reading);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent idle) {
            if (idle.state() == IdleState.READER_IDLE && !reading.isPaused()) {
                log.info(
                        "{} has not heard {} for {} s: it closes the connection",
                        wire.own().node(),
                        peer,
                        OutboundPeerHandler.SILENCE_SECONDS);
                FireAndForgetChannelOps.close(context.channel());
            } else if (idle.state() == IdleState.WRITER_IDLE) {
                frames.trim();
                var unused = Frame.beat(context);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        wire.complain("closes a connection of " + peer + ": " + cause.getMessage());
        FireAndForgetChannelOps.close(context.channel());
    }
}
