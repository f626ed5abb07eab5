package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;

/**
 * The first handler of an accepted connection. If the first byte begins a TLS handshake, it installs TLS; in any case it
 * then has the port's own handlers installed. Those can thus tell a plain client of a TLS port what is wrong.
 */
final class TlsDetector extends ByteToMessageDecoder {
    private static final int HANDSHAKE_RECORD = 0x16;

    private final ConnectionManager wire;
    private final boolean wantsCertificate;
    private final Consumer<Boolean> installHandlers;

    /** @param installHandlers receives whether the connection is plain although the node has certificates */
    TlsDetector(ConnectionManager wire, boolean wantsCertificate, Consumer<Boolean> installHandlers) {
        this.wire = wire;
        this.wantsCertificate = wantsCertificate;
        this.installHandlers = installHandlers;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        var tls = wire.security().tls();
        boolean isHandshake = in.getByte(in.readerIndex()) == HANDSHAKE_RECORD;
        if (isHandshake && tls.isEmpty()) {
            wire.complain("refuses a connection of " + context.channel().remoteAddress()
                    + ": it speaks TLS, and this node has no certificates");
            in.skipBytes(in.readableBytes());
            FireAndForgetChannelOps.close(context.channel());
            return;
        }
        if (isHandshake) {
            context.pipeline().addLast(tls.orElseThrow().accepting(wantsCertificate));
        }
        installHandlers.accept(tls.isPresent() && !isHandshake);
        context.pipeline().remove(this); // passes on what has been read
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        wire.failed(context.channel(), cause);
    }
}
