package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Decides from the first bytes at the node's main port whether a connection is a peer's, a client's, or neither. */
final class ProtocolDetector extends ByteToMessageDecoder {
    private static final byte[] HELLO = Hello.START.getBytes(StandardCharsets.US_ASCII);
    private static final String NO_TLS = "it does not speak TLS, and this node speaks nothing else";

    private final ConnectionManager wire;
    private final ConnectionSlots.Slot slot;
    private final boolean lacksTls;

    /** @param lacksTls whether the connection is plain although the node requires TLS */
    ProtocolDetector(ConnectionManager wire, ConnectionSlots.Slot slot, boolean lacksTls) {
        this.wire = wire;
        this.slot = slot;
        this.lacksTls = lacksTls;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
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
                serveClient(context);
            } else {
                refuse(context, in, "its first byte, " + (first & 0xff) + ", begins neither JSON nor a hello");
            }
        }
    }

    private void serveClient(ChannelHandlerContext context) {
        var client = new ClientLineHandler(wire, slot, context.channel());
        context.pipeline()
                .addLast(new ClientLineDecoder(client::maxLineBytes))
                .addLast(ClientLineHandler.writeIdleness())
                .addLast(client);
        if (lacksTls) {
            client.reject(
                    ErrorCode.MALFORMED_REQUEST,
                    wire.own().node() + " accepts only TLS connections: connect with TLS, for example with --tls-ca");
        }
        context.pipeline().remove(this); // passes on what has been read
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
            if (lacksTls) {
                throw new Hello.Refused(NO_TLS);
            }
            var hello = Hello.read(line);
            var tls = context.pipeline().get(SslHandler.class);
            if (tls != null) {
                TlsContexts.requireNode(tls, hello.node()); // first, since the other refusals describe this node
            }
            requireAcceptable(hello);
            wire.peers().accept(hello, context.channel(), wire);
            context.pipeline().remove(this); // passes on what has been read
        } catch (Hello.Refused e) {
            FireAndForgetChannelOps.send(context.channel(), Hello.refusal(String.valueOf(e.getMessage())));
            refuse(context, in, String.valueOf(e.getMessage()));
        }
    }

    private void requireAcceptable(Hello hello) throws Hello.Refused {
        wire.own().requireFit(hello);
        if (hello.node().equals(wire.own().node())) {
            throw new Hello.Refused("it has the id of this node, " + hello.node());
        }
        if (hello.node().startsWith(QualifiedClientId.DEFAULT)) {
            throw new Hello.Refused("its id, " + hello.node() + ", begins with c, as only those of clients do");
        }
        if (!slot.admitPeer()) {
            throw new Hello.Refused(
                    "too many peers are connected to " + wire.own().node() + " for its limit of open files");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        wire.failed(context.channel(), cause);
    }

    private void refuse(ChannelHandlerContext context, ByteBuf in, String reason) {
        wire.complain("refuses a connection of " + context.channel().remoteAddress() + ": " + reason);
        in.skipBytes(in.readableBytes());
        FireAndForgetChannelOps.close(context.channel());
    }
}
