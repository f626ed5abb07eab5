package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The receiving end of a connection that a peer has made. It delivers nothing until it is {@linkplain #open opened}. */
final class InboundPeerHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** The handler's name in the pipeline. */
    static final String NAME = "frames";

    /** A node waits for the answer to its hello before it sends frames, so little can legitimately come earlier. */
    private static final int MAX_EARLY_BYTES = 1 << 20;

    private static final Logger log = LoggerFactory.getLogger(InboundPeerHandler.class);

    private final ConnectionManager wire;
    private final String peer;
    private final long life;
    private final Channel channel;
    private final ReadThrottle reading;
    private final FrameDecoder frames = new FrameDecoder();

    /** The bytes that arrived before the connection was opened; null afterwards. */
    private @Nullable ByteBuf early = Unpooled.buffer(0);

    private long heardNanos;

    InboundPeerHandler(ConnectionManager wire, Hello hello, Channel channel) {
        this.wire = wire;
        this.peer = hello.node();
        this.life = hello.life();
        this.channel = channel;
        this.reading = new ReadThrottle(channel);
    }

    /** Returns the {@link Hello#life} of the process at the other end. */
    long life() {
        return life;
    }

    /** Returns the {@link System#nanoTime} of the last read. */
    long heardNanos() {
        return heardNanos;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Answers the peer's hello and starts to deliver its messages. */
    void open(Hello answer, Runnable onClose) {
        var buffered = early;
        early = null;
        heardNanos = System.nanoTime();
        channel.closeFuture().addListener(closed -> onClose.run());
        channel.pipeline().addBefore(NAME, "idle", OutboundPeerHandler.idleness());
        FireAndForgetChannelOps.send(channel, answer.line());
        if (buffered != null && buffered.isReadable()) {
            channel.pipeline().context("idle").fireChannelRead(buffered);
        }
    }

    /** Sends the reason to the peer and closes the connection. */
    void refuse(String reason) {
        FireAndForgetChannelOps.send(channel, Hello.refusal(reason));
        FireAndForgetChannelOps.finish(channel);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) throws Frame.Malformed {
        if (early == null) {
            heardNanos = System.nanoTime();
            frames.read(in, this::take);
        } else if (early.writeBytes(in).readableBytes() > MAX_EARLY_BYTES) {
            throw new Frame.Malformed("it sends messages before its hello has been answered");
        }
    }

    private void take(Frame frame, int size) {
        // A message that does not fit into the inbox is counted and dropped; the sender retries if it needs an answer.
        var unused = wire.receive(
                InboundPeerMessage.of(peer, wire.own().node(), frame, wire.intake()::protocolOf), size, reading);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent idle) {
            if (idle.state() == IdleState.READER_IDLE && !reading.isPaused()) {
                log.info(
                        "{} closes the connection from {}, which has been silent for {} s",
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
