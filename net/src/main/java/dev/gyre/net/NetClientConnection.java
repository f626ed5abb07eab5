package dev.gyre.net;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.codec.Json;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The connection of a {@link NetClient} to one node, while there is something to send or to wait for. For the client's event loop. */
final class NetClientConnection<M> {
    /** A node that does not even take a connection within this time is skipped. */
    private static final int CONNECT_MILLIS = 500;

    private final Address node;
    private final HostResolver names;
    private final EventLoop loop;
    private final NetClient<M> client;
    private final Optional<SslContext> tls;
    private final ArrayDeque<NetClientCall<M>> unsent = new ArrayDeque<>();
    private final Map<Long, NetClientCall<M>> sent = new LinkedHashMap<>();
    private @Nullable Channel channel;
    private boolean isConnecting;
    private int attempts;
    private long lastId;
    private String nodeId = "";

    NetClientConnection(
            Address node, HostResolver names, EventLoop loop, NetClient<M> client, Optional<SslContext> tls) {
        this.tls = tls;
        this.node = node;
        this.names = names;
        this.loop = loop;
        this.client = client;
    }

    /** The id of the node there, once it has said something. */
    String nodeId() {
        return nodeId;
    }

    void send(NetClientCall<M> call) {
        if (channel == null) {
            unsent.add(call);
            connect();
            return;
        }
        long id = ++lastId;
        ObjectNode body = Json.MAPPER.valueToTree(call.request);
        body.put("type", call.type).put("msg_id", id);
        sent.put(id, call);
        call.sent();
        FireAndForgetChannelOps.send(channel, (body + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** A call that was sent here is over without an answer. A connection that has none but such is not trusted any more. */
    boolean forget(NetClientCall<M> call) {
        unsent.remove(call);
        if (!sent.values().remove(call)) {
            return false;
        }
        if (sent.isEmpty()) {
            close();
        }
        return true;
    }

    private void connect() {
        if (isConnecting) {
            return;
        }
        isConnecting = true;
        var unused = names.lookUp(node.host(), attempts++)
                .whenComplete((host, unknown) -> loop.execute(() -> {
                    if (unknown == null) {
                        connect(host);
                    } else {
                        unreachable("its name is not known here");
                    }
                }));
    }

    private void connect(InetAddress host) {
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel made) {
                        tls.ifPresent(context ->
                                made.pipeline().addLast(context.newHandler(made.alloc(), node.host(), node.port())));
                        made.pipeline().addLast(new LineBasedFrameDecoder(ClientLineHandler.MAX_BYTES), new Answers());
                    }
                })
                .connect(host, node.port())
                .addListener((ChannelFuture connected) -> {
                    var secure = connected.channel().pipeline().get(SslHandler.class);
                    if (!connected.isSuccess()) {
                        unreachable(String.valueOf(connected.cause().getMessage()));
                    } else if (secure == null) {
                        reached(connected.channel());
                    } else {
                        secure.handshakeFuture().addListener(shaken -> {
                            if (shaken.isSuccess()) {
                                reached(connected.channel());
                            } else {
                                unreachable("TLS: " + shaken.cause().getMessage());
                            }
                        });
                    }
                });
    }

    private void reached(Channel open) {
        isConnecting = false;
        channel = open;
        takeUnsent().forEach(this::send);
    }

    private List<NetClientCall<M>> takeUnsent() {
        var calls = List.copyOf(unsent);
        unsent.clear();
        return calls;
    }

    private void unreachable(String reason) {
        isConnecting = false;
        takeUnsent().forEach(call -> client.unsent(this, call, node + " cannot be reached: " + reason));
    }

    private void lost(Channel gone, String reason) {
        if (gone.equals(channel)) {
            channel = null;
            var open = List.copyOf(sent.values());
            sent.clear();
            open.forEach(call -> client.lost(this, call, node + " has not replied: " + reason));
        }
    }

    void close() {
        var open = channel;
        if (open != null) {
            lost(open, "the client has closed the connection");
            FireAndForgetChannelOps.close(open);
        }
    }

    /** What the node says. */
    private final class Answers extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf line) throws IOException {
            var message = Json.MAPPER.readTree((InputStream) new ByteBufInputStream(line));
            nodeId = message.path("src").asText(nodeId);
            var body = message.path("body");
            var call = sent.remove(body.path("in_reply_to").asLong());
            if (call != null) {
                client.answered(NetClientConnection.this, call, body);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            lost(context.channel(), "the connection was closed");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            lost(context.channel(), TlsContexts.explain(cause));
            FireAndForgetChannelOps.close(context.channel());
        }
    }
}
