package dev.gyre.net.peer;

import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.net.channel.Channels;
import dev.gyre.net.channel.ConnectionLog;
import dev.gyre.net.channel.ConnectionSlots;
import dev.gyre.net.channel.Endpoint;
import dev.gyre.net.channel.NodeInbox;
import dev.gyre.net.security.NodeSecurity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Accepts the connections of peers. It reads and checks the hello on the thread that accepted the connection, so that a
 * connection reaches the node's thread only after it has been authenticated.
 */
public final class PeerEndpoint implements Endpoint {
    /** The bytes with which every connection of a peer begins, and no request of a client. */
    public static final String PREFIX = Hello.START;

    private final PeerLinks links;
    private final NodeInbox inbox;
    private final NodeSecurity security;
    private final ConnectionLog log;

    public PeerEndpoint(PeerLinks links, NodeInbox inbox, NodeSecurity security, ConnectionLog log) {
        this.links = links;
        this.inbox = inbox;
        this.security = security;
        this.log = log;
    }

    @Override
    public void serve(Channel channel, ConnectionSlots.Slot slot, boolean lacksTls) {
        channel.pipeline().addLast(new HelloDecoder(slot, lacksTls));
    }

    private void admit(Hello hello, Channel channel, ConnectionSlots.Slot slot) throws Hello.Refused {
        // The certificate comes first, because the other refusals reveal facts about this node.
        var objection = security.checkPeer(hello.node(), channel);
        if (objection.isPresent()) {
            throw new Hello.Refused(objection.get());
        }
        var own = links.ownHello();
        own.requireCompatible(hello);
        if (hello.node().equals(own.node())) {
            throw new Hello.Refused("both ends of the connection have the node id " + hello.node());
        }
        if (IncomingMessage.isReservedId(hello.node())) {
            throw new Hello.Refused("the node id " + hello.node() + " is reserved for clients");
        }
        if (!slot.admitPeer()) {
            throw new Hello.Refused("too many peers are connected to " + own.node()
                    + " for its limit of open files: raise \"ulimit -n\"");
        }
        links.accept(hello, channel, new InboundPeerHandler(own.node(), hello, channel, inbox, log));
    }

    private final class HelloDecoder extends ByteToMessageDecoder {
        private final ConnectionSlots.Slot slot;
        private final boolean lacksTls;

        HelloDecoder(ConnectionSlots.Slot slot, boolean lacksTls) {
            this.slot = slot;
            this.lacksTls = lacksTls;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            var channel = context.channel();
            int length = in.bytesBefore((byte) '\n');
            if (length < 0) {
                if (in.readableBytes() > Hello.MAX_BYTES) {
                    refuse(channel, in, "the hello is longer than " + Hello.MAX_BYTES + " bytes");
                }
                return;
            }
            var line = ByteBufUtil.getBytes(in.readSlice(length));
            in.skipBytes(1);
            try {
                if (lacksTls) {
                    throw new Hello.Refused(
                            links.ownHello().node() + " requires TLS, but the connection is unencrypted");
                }
                admit(Hello.read(line), channel, slot);
                context.pipeline().remove(this); // passes on the bytes that follow the hello
            } catch (Hello.Refused e) {
                var reason = String.valueOf(e.getMessage());
                Channels.send(channel, Hello.refusal(reason));
                refuse(channel, in, reason);
            }
        }

        private void refuse(Channel channel, ByteBuf in, String reason) {
            log.refused(channel, reason);
            in.skipBytes(in.readableBytes());
            Channels.close(channel);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.failed(context.channel(), cause);
            Channels.close(context.channel());
        }
    }
}
