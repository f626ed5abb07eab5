package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The side of a connection that calls a peer: it says hello, checks the answer, and keeps the connection alive. On the channel's event loop. */
final class OutboundPeerHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** A side that has sent nothing for so long sends a heartbeat. */
    static final int HEARTBEAT_SECONDS = 1;

    /** A side that was not heard for so long is gone: its machine, or the way to it. */
    static final int SILENCE_SECONDS = 5;

    /** What all connections of a node have in common. */
    record Setting(Hello own, HostResolver names, Optional<TlsContexts> certificates) {}

    private final PeerLink link;
    private final int attempt;
    private final String peer;
    private final Setting setting;
    private boolean isAnswered;
    private String end = "the connection was closed";
    private @Nullable Future<?> heartbeat;
    private int stuckSeconds;

    OutboundPeerHandler(PeerLink link, int attempt, String peer, Setting setting) {
        this.attempt = attempt;
        this.link = link;
        this.peer = peer;
        this.setting = setting;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (setting.certificates().isPresent()) {
            var secure = setting.certificates().get().calling(context.alloc());
            context.pipeline().addBefore(context.name(), "tls", secure);
        }
        context.pipeline()
                .addBefore(context.name(), "idle", idleness())
                .addBefore(context.name(), "lines", new LineBasedFrameDecoder(Hello.MAX_BYTES));
    }

    /** Tells when nothing comes, and when nothing leaves; what leaves byte by byte is not nothing. */
    static IdleStateHandler idleness() {
        return new IdleStateHandler(true, SILENCE_SECONDS, HEARTBEAT_SECONDS, 0, TimeUnit.SECONDS);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        FireAndForgetChannelOps.send(context.channel(), setting.own().line());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
        if (isAnswered) {
            link.heartbeatReceived();
            return;
        }
        try {
            var hello = Hello.read(ByteBufUtil.getBytes(line));
            setting.own().requireFit(hello);
            if (!hello.node().equals(peer)) {
                throw new Hello.Refused(
                        "the node at that address is " + hello.node() + "; check the addresses of both");
            }
            if (context.pipeline().get("tls") instanceof SslHandler secure) {
                TlsContexts.requireNode(secure, peer);
            }
            isAnswered = true;
            context.pipeline().remove("lines");
            link.opened(attempt, context.channel(), hello);
        } catch (Hello.Refused e) {
            end = String.valueOf(e.getMessage());
            FireAndForgetChannelOps.close(context.channel());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent idle) {
            switch (idle.state()) {
                case READER_IDLE -> {
                    end = "nothing was heard for " + SILENCE_SECONDS + " s";
                    FireAndForgetChannelOps.close(context.channel());
                }
                case WRITER_IDLE -> beat(context);
                case ALL_IDLE -> {}
            }
        }
    }

    /** Comes after a second in which no byte has left: there was none to send, or the peer takes none. */
    private void beat(ChannelHandlerContext context) {
        if (!isAnswered) {
            return;
        }
        if (heartbeat == null || heartbeat.isDone()) {
            stuckSeconds = 0;
            heartbeat = Frame.beat(context);
        } else if (++stuckSeconds >= SILENCE_SECONDS) {
            end = "it has read nothing for " + SILENCE_SECONDS + " s";
            FireAndForgetChannelOps.close(context.channel());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end = TlsContexts.explain(cause);
        FireAndForgetChannelOps.close(context.channel());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        link.failed(attempt, end);
    }
}
