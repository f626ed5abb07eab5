package dev.gyre.net.peer;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.core.loop.Arrivals;
import dev.gyre.net.channel.Channels;
import dev.gyre.net.channel.ConnectionLog;
import dev.gyre.net.channel.NodeInbox;
import dev.gyre.net.channel.ReadThrottle;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The receiving end of a connection that a peer has opened. It delivers no messages until {@link #open} is called. */
final class InboundPeerHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** The handler's name in the pipeline. */
    static final String NAME = "frames";

    /** A node waits for the answer to its hello before it sends frames, so little can legitimately come earlier. */
    private static final int MAX_EARLY_BYTES = 1 << 20;

    private static final Logger log = SafeLogger.of(InboundPeerHandler.class);

    private final String nodeId;
    private final NodeInbox inbox;
    private final ConnectionLog connectionLog;
    private final String peer;
    private final long incarnation;
    private final Channel channel;
    private final ReadThrottle throttle;
    private final FrameDecoder frames = new FrameDecoder();

    /** The bytes that arrived before the connection was opened; null afterwards. */
    private @Nullable ByteBuf early = Unpooled.buffer(0);

    private long heardNanos;

    /** The start of a series of reads that all end within a frame, or the last report of that series. */
    private long busySinceNanos;

    InboundPeerHandler(String nodeId, Hello hello, Channel channel, NodeInbox inbox, ConnectionLog connectionLog) {
        this.nodeId = nodeId;
        this.inbox = inbox;
        this.connectionLog = connectionLog;
        this.peer = hello.node();
        this.incarnation = hello.incarnation();
        this.channel = channel;
        this.throttle = new ReadThrottle(channel);
    }

    /** Returns the {@link Hello#incarnation} of the process at the other end. */
    long incarnation() {
        return incarnation;
    }

    /** Returns the {@link System#nanoTime} of the last read. */
    long heardNanos() {
        return heardNanos;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Answers the peer's hello and starts to deliver its messages. */
    void open(Hello own, Runnable onClose) {
        var buffered = early;
        early = null;
        heardNanos = System.nanoTime();
        channel.closeFuture().addListener(closed -> onClose.run());
        channel.pipeline().addBefore(NAME, "idle", Heartbeats.newIdleHandler());
        Channels.send(channel, own.line());
        if (buffered != null && buffered.isReadable()) {
            channel.pipeline().context("idle").fireChannelRead(buffered);
        }
    }

    /** Sends the reason to the peer and closes the connection. */
    void refuse(String reason) {
        Channels.send(channel, Hello.refusal(reason));
        Channels.closeAfterWrites(channel);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) throws Frame.Malformed {
        if (early == null) {
            heardNanos = System.nanoTime();
            boolean wasBusy = frames.isWithinFrame();
            frames.read(in, this::deliver);
            if (!wasBusy) {
                busySinceNanos = heardNanos;
            } else if (heardNanos - busySinceNanos >= Arrivals.INTERVAL_NANOS) {
                busySinceNanos = heardNanos;
                inbox.arriving(peer);
            }
        } else if (early.writeBytes(in).readableBytes() > MAX_EARLY_BYTES) {
            throw new Frame.Malformed("it sent messages before its hello was answered");
        }
    }

    private void deliver(Frame frame, int size) {
        // A message that does not fit into the inbox is counted and dropped; the sender retries if it needs an answer.
        var unused = inbox.offer(PeerMessage.of(peer, nodeId, frame, inbox::protocolOf), size, throttle);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent idle) {
            if (idle.state() == IdleState.READER_IDLE && !throttle.isPaused()) {
                log.info(
                        "{} closed the connection from {}, which has been silent for {} s",
                        nodeId,
                        peer,
                        Heartbeats.TIMEOUT_SECONDS);
                Channels.close(context.channel());
            } else if (idle.state() == IdleState.WRITER_IDLE) {
                frames.trim();
                var unused = Heartbeats.send(context);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connectionLog.warn("closed the connection from " + peer + ": " + cause.getMessage());
        Channels.close(context.channel());
    }
}
