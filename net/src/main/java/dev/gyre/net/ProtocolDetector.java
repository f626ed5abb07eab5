package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** The first handler of a connection that somebody has made to this node: its first bytes tell whether that is a node, a client, or neither. */
final class ProtocolDetector extends ByteToMessageDecoder {
    private static final byte[] HELLO = Hello.START.getBytes(StandardCharsets.US_ASCII);

    /** The first byte of a record of TLS that begins a handshake. */
    private static final int HANDSHAKE = 0x16;

    private final ConnectionManager wire;
    /** The connection, once it is secure. */
    private final Optional<SslHandler> tls;

    ProtocolDetector(ConnectionManager wire) {
        this(wire, Optional.empty());
    }

    private ProtocolDetector(ConnectionManager wire, Optional<SslHandler> tls) {
        this.wire = wire;
        this.tls = tls;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (wire.certificates().isPresent() && tls.isEmpty()) {
            secure(context, in, wire.certificates().get());
            return;
        }
        int length = Math.min(in.readableBytes(), HELLO.length);
        int same = 0;
        while (same < length && in.getByte(in.readerIndex() + same) == HELLO[same]) {
            same++;
        }
        if (same == HELLO.length) {
            greet(context, in);
        } else if (same < length) {
            byte first = in.getByte(in.readerIndex());
            if (first == '{' || first == ' ' || first == '\t' || first == '\r' || first == '\n') {
                admitClient(context);
            } else {
                refuse(context, in, "its first byte, " + (first & 0xff) + ", begins neither JSON nor a hello");
            }
        }
    }

    /** What has come goes through TLS, and then to another doorkeeper. */
    private void secure(ChannelHandlerContext context, ByteBuf in, TlsContexts certificates) {
        if (in.getByte(in.readerIndex()) != HANDSHAKE) {
            refuse(context, in, "it does not speak TLS, and this node speaks nothing else");
            return;
        }
        var secured = certificates.accepting(context.alloc());
        context.pipeline().addLast(secured, new ProtocolDetector(wire, Optional.of(secured)));
        context.pipeline().remove(this); // hands on what it has read
    }

    private void admitClient(ChannelHandlerContext context) {
        context.pipeline()
                .addLast(new LineBasedFrameDecoder(ClientLineHandler.MAX_BYTES, true, true))
                .addLast(ClientLineHandler.idleness())
                .addLast(new ClientLineHandler(wire, context.channel()));
        context.pipeline().remove(this); // hands on what it has read
    }

    private void greet(ChannelHandlerContext context, ByteBuf in) {
        int length = in.bytesBefore((byte) '\n');
        if (length < 0) {
            if (in.readableBytes() > Hello.MAX_BYTES) {
                refuse(context, in, "its hello does not end");
            }
            return;
        }
        var line = ByteBufUtil.getBytes(in.readSlice(length));
        in.skipBytes(1);
        try {
            var hello = Hello.read(line);
            wire.own().requireFit(hello);
            if (hello.node().equals(wire.own().node())) {
                throw new Hello.Refused("it has the id of this node, " + hello.node());
            }
            if (tls.isPresent()) {
                TlsContexts.requireNode(tls.get(), hello.node());
            }
            wire.peers().accept(hello, context.channel(), wire);
            context.pipeline().remove(this); // hands on what it has read
        } catch (Hello.Refused e) {
            FireAndForgetChannelOps.send(context.channel(), Hello.refusal(String.valueOf(e.getMessage())));
            refuse(context, in, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause.getCause() instanceof SSLException) {
            wire.complain(
                    "refuses a connection of " + context.channel().remoteAddress() + ": " + TlsContexts.explain(cause));
        } else if (!(cause instanceof IOException)) {
            wire.complain("closes the connection of " + context.channel().remoteAddress() + ": " + cause);
        }
        FireAndForgetChannelOps.close(context.channel());
    }

    private void refuse(ChannelHandlerContext context, ByteBuf in, String reason) {
        wire.complain("refuses a connection of " + context.channel().remoteAddress() + ": " + reason);
        in.skipBytes(in.readableBytes());
        FireAndForgetChannelOps.close(context.channel());
    }
}
