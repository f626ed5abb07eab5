package dev.gyre.net;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.TrustedJson;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.net.NetClientCall.Attempt;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a {@link NetClient} to one IP address of a node. For the client's event loop.
 *
 * <p>An open socket proves nothing: the system accepts connections and data for a frozen process too. So requests are
 * sent only while the node is <em>responsive</em>, which means that it has sent something a moment ago. Otherwise the
 * client {@linkplain #probe probes} it first.
 */
final class NetClientConnection<M> {
    /** The type of the probe. An older node answers it with an error, which is a sign of life too. */
    static final String PING = "gyre_ping";

    /** The most that {@link #send} adds to the JSON of a request. */
    static final int MAX_ID_BYTES = idField(Long.MAX_VALUE).length;

    /** How long a node counts as responsive. A busy client never probes, and an idle one can afford the round trip. */
    private static final long RESPONSIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final byte[] LINE_BREAK = {'\n'};

    /** The events of a connection. */
    interface Listener<M> {
        /** The node has answered a probe. */
        void responsive(NetClientConnection<M> connection);

        /** The connection could not be made or has closed; each of its open attempts is then {@link #lost}. */
        void closed(NetClientConnection<M> connection, String reason, boolean wasInUse);

        /** The node does not accept the client's credentials. */
        void rejected(NetClientConnection<M> connection, RpcError error);

        void answered(Attempt<M> attempt, JsonNode body);

        void lost(Attempt<M> attempt, String reason);
    }

    /**
     * What all connections of a client have in common.
     *
     * @param probeTimeout how long connecting and probing may take before the connection is closed
     */
    record Setting(EventLoop loop, ClientCredentials credentials, Duration probeTimeout) {}

    private final Address address;
    private final InetAddress ip;
    private final Setting setting;
    private final Listener<M> listener;
    private final Map<Long, Attempt<M>> open = new LinkedHashMap<>();
    private @Nullable Channel channel;

    /** Present while a probe is unanswered. */
    private @Nullable Future<?> probeTimer;

    private long lastId;
    private long authenticationId = -1;
    private long probeId = -1;
    private boolean hasAnswered;
    private long heardNanos;
    private boolean isPingUnknown;
    private boolean isRetired;
    private String nodeId = "";

    NetClientConnection(Address address, InetAddress ip, Setting setting, Listener<M> listener) {
        this.address = address;
        this.ip = ip;
        this.setting = setting;
        this.listener = listener;
    }

    /** Returns the node's id, or an empty string if it has never answered. */
    String nodeId() {
        return nodeId;
    }

    boolean isResponsive() {
        return hasAnswered && System.nanoTime() - heardNanos < RESPONSIVE_NANOS;
    }

    /** Connects if necessary, and asks the node for a sign of life. The listener learns the result later. */
    void probe() {
        if (probeTimer != null) {
            return;
        }
        startProbeTimer();
        if (channel == null) {
            connect();
        } else {
            ping(channel);
        }
    }

    private void startProbeTimer() {
        probeTimer = setting.loop()
                .schedule(this::probeTimedOut, setting.probeTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void probeTimedOut() {
        if (open.values().stream().allMatch(attempt -> attempt.call().isRepeatable())) {
            close("no answer within " + setting.probeTimeout().toMillis() + " ms");
        } else {
            startProbeTimer(); // only this connection can bring the outcome, and its caller is still waiting
        }
    }

    private void connect() {
        var connecting = new Bootstrap()
                .group(setting.loop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0) // the probe has a timeout
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel made) {
                        setting.credentials()
                                .newEngine(address.host(), address.port())
                                .ifPresent(engine -> made.pipeline().addLast(secure(engine)));
                        // An older node sends replies that are longer than the requests it accepts.
                        var lines = new LineBasedFrameDecoder(Math.toIntExact(ClientReplyQueue.MAX_WAITING_BYTES));
                        made.pipeline().addLast(lines, new Replies());
                    }
                })
                .connect(ip, address.port());
        var made = connecting.channel();
        channel = made;
        isPingUnknown = false;
        connecting.addListener((ChannelFuture connected) -> {
            if (connected.isSuccess()) {
                setting.credentials().token().ifPresent(token -> authenticate(made, token));
                ping(made);
            } else {
                // Not on this stack: a socket that cannot even be created fails while the caller is still probing.
                setting.loop()
                        .execute(() ->
                                close(made, String.valueOf(connected.cause().getMessage())));
            }
        });
    }

    private static SslHandler secure(SSLEngine engine) {
        var handler = new SslHandler(engine);
        handler.setHandshakeTimeoutMillis(0); // the probe has a timeout
        return handler;
    }

    private void authenticate(Channel to, String token) {
        authenticationId = ++lastId;
        write(to, body("authenticate", authenticationId).put("token", token));
    }

    private void ping(Channel to) {
        probeId = ++lastId;
        var ping = body(PING, probeId);
        if (isPingUnknown) {
            // An older node logs every unknown type, but silently refuses a message for another node.
            ping = Json.MAPPER.createObjectNode().put("dest", "." + PING).set("body", ping);
        }
        write(to, ping);
    }

    private static ObjectNode body(String type, long msgId) {
        return Json.MAPPER.createObjectNode().put("type", type).put("msg_id", msgId);
    }

    private static void write(Channel to, JsonNode message) {
        FireAndForgetChannelOps.send(to, (message + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] idField(long msgId) {
        return ("{\"msg_id\":" + msgId + ",").getBytes(StandardCharsets.US_ASCII);
    }

    /** Sends a request to a node that {@link #isResponsive}. */
    Attempt<M> send(NetClientCall<M> call) {
        var attempt = new Attempt<>(call, this, ++lastId);
        open.put(attempt.msgId(), attempt);
        var line = Unpooled.wrappedBuffer(
                Unpooled.wrappedBuffer(idField(attempt.msgId())),
                Unpooled.wrappedBuffer(call.json, 1, call.json.length - 1),
                Unpooled.wrappedBuffer(LINE_BREAK));
        FireAndForgetChannelOps.send(Objects.requireNonNull(channel), line);
        return attempt;
    }

    /** Stops waiting for an answer. If none other is due, the connection closes, which discards what is unsent. */
    void abandon(Attempt<M> attempt) {
        if (open.remove(attempt.msgId()) != null && open.isEmpty() && probeTimer == null) {
            close("a request was not answered");
        }
    }

    /** Closes the connection for good as soon as it has no open attempts. */
    void retire() {
        isRetired = true;
        if (open.isEmpty()) {
            close("its name no longer has this IP address");
        }
    }

    private void close(String reason) {
        if (channel != null) {
            close(channel, reason);
        }
    }

    private void close(Channel closing, String reason) {
        if (!closing.equals(channel)) {
            return;
        }
        boolean wasInUse = endProbe() || !open.isEmpty();
        channel = null;
        hasAnswered = false;
        var attempts = List.copyOf(open.values());
        open.clear();
        if (closing.isOpen()) {
            FireAndForgetChannelOps.close(closing);
        }
        listener.closed(this, reason, wasInUse);
        attempts.forEach(attempt -> listener.lost(attempt, this + " has not replied: " + reason));
    }

    /** Returns whether a probe was unanswered. */
    private boolean endProbe() {
        var timer = probeTimer;
        probeTimer = null;
        if (timer != null) {
            timer.cancel(false);
        }
        return timer != null;
    }

    private void receive(JsonNode message) {
        var body = message.path("body");
        long id = body.path("in_reply_to").asLong();
        int code = body.path("type").asText().equals(ErrorBody.TYPE)
                ? body.path("code").asInt(-1)
                : -1;
        if (id == authenticationId || id == 0) {
            // An older node does not know how to authenticate, and admits every client.
            if (code >= 0 && code != ErrorCode.NOT_SUPPORTED.value()) {
                connectionRefused(
                        new RpcError(new ErrorCode(code), body.path("text").asText()));
            }
            return;
        }
        if (id == probeId && code == ErrorCode.TEMPORARILY_UNAVAILABLE.value() && open.isEmpty()) {
            close(body.path("text").asText()); // the node is full or stopping, and may close the connection any time
            return;
        }
        nodeId = message.path("src").asText(nodeId);
        isPingUnknown |= id == probeId && code == ErrorCode.NOT_SUPPORTED.value();
        hasAnswered = true;
        heardNanos = System.nanoTime();
        var attempt = open.remove(id);
        boolean wasProbing = endProbe();
        if (attempt != null) {
            listener.answered(attempt, body);
        }
        if (isRetired) {
            retire();
        } else if (wasProbing && channel != null) {
            listener.responsive(this);
        }
    }

    private void connectionRefused(RpcError error) {
        boolean isAboutCredentials =
                error.code().equals(ErrorCode.UNAUTHENTICATED) || error.code().equals(ErrorCode.PERMISSION_DENIED);
        if (isAboutCredentials && !hasAnswered) { // after a revocation, the next connection may have renewed ones
            listener.rejected(this, error);
        }
        close(error.text());
    }

    @Override
    public String toString() {
        var literal = ip.getHostAddress();
        return address.host().equals("localhost") || literal.equals(address.host())
                ? address.toString()
                : address + " (" + literal + ")";
    }

    private final class Replies extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
            if (!context.channel().equals(channel)) {
                return;
            }
            JsonNode message;
            try {
                message = TrustedJson.readTree(ByteBufUtil.getBytes(line));
            } catch (IOException e) {
                close(
                        hasAnswered
                                ? "a reply is unreadable: " + e.getMessage()
                                : "it does not answer in JSON; use the address of the node's --listen, not of --http");
                return;
            }
            receive(message);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            close(context.channel(), explainClose(context, "the connection was closed"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            close(context.channel(), explainClose(context, TlsContexts.explain(cause)));
        }

        private String explainClose(ChannelHandlerContext context, String reason) {
            if (hasAnswered) {
                return reason;
            }
            return reason
                    + (context.pipeline().get(SslHandler.class) != null
                            ? "; check that the node uses TLS, and that each side trusts the other's certificate"
                            : "; if the node uses TLS, give the client its certificate authority (--tls-ca)");
        }
    }
}
