package dev.gyre.net.host;

import dev.gyre.net.channel.Channels;
import dev.gyre.net.channel.ConnectionLog;
import dev.gyre.net.channel.Endpoint;
import dev.gyre.net.peer.PeerEndpoint;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Decides from the first bytes at the node's main port whether a connection comes from a peer, a client, or neither.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
    private static final byte[] PEER_PREFIX = PeerEndpoint.PREFIX.getBytes(StandardCharsets.US_ASCII);

    private final Runnable servePeer;
    private final Runnable serveClient;
    private final ConnectionLog log;

    private ProtocolDetector(Runnable servePeer, Runnable serveClient, ConnectionLog log) {
        this.servePeer = servePeer;
        this.serveClient = serveClient;
        this.log = log;
    }

    /** Returns an endpoint that hands each connection to one of two others. */
    static Endpoint between(Endpoint peers, Endpoint clients, ConnectionLog log) {
        return (channel, slot, lacksTls) -> channel.pipeline()
                .addLast(new ProtocolDetector(
                        () -> peers.serve(channel, slot, lacksTls), () -> clients.serve(channel, slot, lacksTls), log));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int available = Math.min(in.readableBytes(), PEER_PREFIX.length);
        int matching = 0;
        while (matching < available && in.getByte(in.readerIndex() + matching) == PEER_PREFIX[matching]) {
            matching++;
        }
        if (matching == PEER_PREFIX.length) {
            handOver(context, servePeer);
        } else if (matching < available) {
            int first = in.getUnsignedByte(in.readerIndex());
            // A frame begins with 0. It is not accepted yet, but gets an error that says so, as does any text.
            if (first == 0 || first >= ' ' || first == '\t' || first == '\r' || first == '\n') {
                handOver(context, serveClient);
            } else {
                log.refused(context.channel(), "it does not send JSON: its first byte is " + first);
                in.skipBytes(in.readableBytes());
                Channels.close(context.channel());
            }
        }
    }

    private void handOver(ChannelHandlerContext context, Runnable serve) {
        serve.run();
        context.pipeline().remove(this); // passes on the bytes that have been read
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.failed(context.channel(), cause);
        Channels.close(context.channel());
    }
}
