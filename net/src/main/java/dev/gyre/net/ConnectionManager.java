package dev.gyre.net;

import dev.gyre.core.codec.IncomingMessage;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * All connections of a node: its listening ports, its clients and its {@link PeerLinks}. Thread-safe; only starting and
 * closing block.
 */
final class ConnectionManager implements AutoCloseable {
    /** For clients, and for callers until they have said who they are. On a small machine a second thread only adds wake-ups. */
    private static final int THREADS = Runtime.getRuntime().availableProcessors() > 2 ? 2 : 1;

    /** Connections that the system keeps until they are accepted: as many as may come back at once when a node does. */
    private static final int BACKLOG = 1024;

    /** How long what has been handed over may take to leave when the node ends. */
    private static final long END_SECONDS = 2;

    private final InboundSink intake;
    private final NetSettings settings;
    private final NodeSecurity security;
    private final List<String> warnings = new ArrayList<>();
    private final ConnectionSlots slots;
    private final EventLoopGroup threads;
    private final Port mainPort;
    private final Optional<Port> httpPort;
    private final Optional<Port> probePort;
    private final PeerLinks peers;
    private final Map<Long, ClientQueue> clients = new ConcurrentHashMap<>();

    /** Starts far from the numbers of an earlier life: a late reply to one of its clients must not reach another. */
    private final AtomicLong lastClient = new AtomicLong(new SplittableRandom(System.nanoTime()).nextLong(1L << 52));

    private final LoopbackLink itself;
    private final RateLimitedLog complaints = new RateLimitedLog(LoggerFactory.getLogger(ConnectionManager.class));
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong failedAuthentications = new AtomicLong();
    private final FastThreadLocal<ClientRequestParser> texts = new FastThreadLocal<>() {
        @Override
        protected ClientRequestParser initialValue() {
            return new ClientRequestParser(settings.nodeId(), intake);
        }
    };

    /** A listening socket, and its address with the port number that the system chose. */
    private record Port(Channel channel, Address address) {}

    /**
     * Binds the ports; {@link #begin} starts to accept connections and connects to the peers.
     *
     * @param node the thread that will serve the connections of peers, and call {@link #begin} and {@link #close}
     * @throws IllegalArgumentException if the security settings or their files are unusable
     * @throws IllegalStateException if a port cannot be bound
     */
    ConnectionManager(
            NetSettings settings,
            NetOptions options,
            InboundSink intake,
            HttpRoutes.Operations operations,
            Thread node) {
        this.settings = settings;
        this.intake = intake;
        this.security = NodeSecurity.of(settings, options);
        warnings.addAll(security.warnings());
        this.slots = new ConnectionSlots(ConnectionLimits.of(options, warnings::add), this::complain);
        this.itself = new LoopbackLink(settings.nodeId(), intake);
        var httpRoutes = settings.http().map(at -> new HttpRoutes(operations, security, HttpOriginGuard.of(at), false));
        var probeRoutes =
                options.probes().map(at -> new HttpRoutes(operations, security, HttpOriginGuard.of(at), true));
        this.threads = new MultiThreadIoEventLoopGroup(
                THREADS, new DefaultThreadFactory("gyre-net", true), NioIoHandler.newFactory());
        this.mainPort = bind(settings.listen(), this::openMain);
        this.httpPort =
                httpRoutes.map(routes -> bind(settings.http().orElseThrow(), channel -> openHttp(channel, routes)));
        this.probePort =
                probeRoutes.map(routes -> bind(options.probes().orElseThrow(), channel -> openProbes(channel, routes)));
        this.peers = new PeerLinks(settings, options, address(), security.tls(), node);
    }

    PeerLinks peers() {
        return peers;
    }

    private void openMain(Channel channel) {
        var slot = slots.register(channel);
        var pipeline = channel.pipeline();
        pipeline.addLast(
                new TlsDetector(this, true, lacksTls -> pipeline.addLast(new ProtocolDetector(this, slot, lacksTls))));
    }

    /** Asks for a certificate only if it can count, since a browser would ask its user to choose one. */
    private void openHttp(Channel channel, HttpRoutes routes) {
        var slot = slots.register(channel);
        boolean wantsCertificate = security.authenticator().acceptsCertificates();
        channel.pipeline()
                .addLast(new TlsDetector(
                        this, wantsCertificate, lacksTls -> serveHttp(channel, slot, routes, lacksTls)));
    }

    /** Serves plain HTTP even if the node has certificates: nothing here is secret, and probes rarely know the authority. */
    private void openProbes(Channel channel, HttpRoutes routes) {
        var slot = slots.register(channel);
        channel.pipeline().addLast(new TlsDetector(this, false, lacksTls -> serveHttp(channel, slot, routes, false)));
    }

    private void serveHttp(Channel channel, ConnectionSlots.Slot slot, HttpRoutes routes, boolean lacksTls) {
        channel.pipeline()
                .addLast(new HttpServerCodec())
                .addLast(new HttpServerExpectContinueHandler())
                .addLast(new HttpRequestReader(this, slot, routes, lacksTls))
                .addLast(HttpServerConnectionHandler.idleness(slots.limits()))
                .addLast(new HttpServerConnectionHandler(this, slot));
    }

    private Port bind(Address at, Consumer<Channel> handlers) {
        var binding = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false) // connections wait in the backlog until begin()
                .handler(new AcceptLimiter(slots))
                .childOption(ChannelOption.ALLOCATOR, FireAndForgetChannelOps.BUFFERS)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        handlers.accept(channel);
                    }
                })
                .bind(new InetSocketAddress(at.host(), at.port()))
                .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            threads.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
            throw new IllegalStateException(
                    at + " cannot be listened at: " + binding.cause().getMessage(), binding.cause());
        }
        var channel = binding.channel();
        return new Port(channel, new Address(at.host(), ((InetSocketAddress) channel.localAddress()).getPort()));
    }

    /** Closes a connection as soon as it is accepted, if connections arrive faster than displaced ones are closed. */
    private static final class AcceptLimiter extends ChannelInboundHandlerAdapter {
        private final ConnectionSlots slots;

        AcceptLimiter(ConnectionSlots slots) {
            this.slots = slots;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            if (slots.tryOpen()) {
                context.fireChannelRead(accepted);
            } else {
                ((Channel) accepted).unsafe().closeForcibly(); // it has no event loop yet
            }
        }
    }

    private Stream<Channel> listeningChannels() {
        return Stream.of(Optional.of(mainPort), httpPort, probePort)
                .flatMap(Optional::stream)
                .map(Port::channel);
    }

    /** Starts to accept connections, and to connect to all peers. */
    void begin() {
        listeningChannels().forEach(channel -> channel.config().setAutoRead(true));
        peers.start();
    }

    Address address() {
        return mainPort.address();
    }

    Optional<Address> httpAddress() {
        return httpPort.map(Port::address);
    }

    Optional<Address> probesAddress() {
        return probePort.map(Port::address);
    }

    /** How this node introduces itself. */
    Hello own() {
        return peers.own();
    }

    NodeSecurity security() {
        return security;
    }

    ConnectionSlots slots() {
        return slots;
    }

    /** Returns what an operator should know about the configuration of this node. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the reason to give a client for which there is no room. */
    String tooManyClients() {
        return settings.nodeId() + " has reached its limit of " + slots.limits().clients()
                + " client connections (--max-connections)";
    }

    void countFailedAuthentication() {
        failedAuthentications.incrementAndGet();
    }

    long failedAuthentications() {
        return failedAuthentications.get();
    }

    /** Closes an accepted connection after an exception, which is logged unless the other side has merely gone. */
    void failed(Channel channel, Throwable cause) {
        if (cause.getCause() instanceof SSLException) {
            complain("refuses a connection of " + channel.remoteAddress() + ": " + TlsContexts.explain(cause));
        } else if (!(cause instanceof IOException)) {
            complain("closes the connection of " + channel.remoteAddress() + ": " + cause);
        }
        FireAndForgetChannelOps.close(channel);
    }

    InboundSink intake() {
        return intake;
    }

    /** Returns the calling event loop's parser of client requests. */
    ClientRequestParser clientText() {
        return texts.get();
    }

    /** Queues a message for the node, and returns whether there was room for it. */
    boolean receive(IncomingMessage message, int bytes, ReadThrottle from) {
        from.arrived(bytes);
        boolean isTaken = intake.offer(new InboundMessage(message, bytes, from));
        if (!isTaken) {
            from.taken(bytes);
            refused.incrementAndGet();
        }
        return isTaken;
    }

    /** The way to the node itself. */
    LoopbackLink itself() {
        return itself;
    }

    int clientCount() {
        return clients.size();
    }

    /** How many messages did not fit into the node's inbox. */
    long refusedMessages() {
        return refused.get();
    }

    /** Stops accepting requests. Open ones are still answered, and so are probes. */
    void takeNoMore() {
        intake.close();
        FireAndForgetChannelOps.close(mainPort.channel());
    }

    /** Logs a warning about a connection; it is escaped and rate-limited. */
    void complain(String text) {
        complaints.tell(settings.nodeId() + " " + text);
    }

    NetStatus status() {
        return new NetStatus(settings.nodeId(), address(), peers.status(), clients.size(), refused.get());
    }

    /** Returns the queue to a client, or null if it has disconnected. */
    @Nullable ClientQueue client(long connection) {
        return clients.get(connection);
    }

    /** Registers a client that can receive messages, and returns the number of its connection. */
    long admit(ClientQueue link) {
        long number = lastClient.incrementAndGet();
        clients.put(number, link);
        return number;
    }

    void clientLeft(long connection) {
        clients.remove(connection);
    }

    /** Closes the port and all connections, once all that was handed over has left, or a while has passed. */
    @Override
    public void close() {
        listeningChannels().forEach(channel -> channel.close().awaitUninterruptibly());
        var open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        for (var link : clients.values()) {
            var connection = link.connection();
            if (connection != null) {
                open.add(connection);
            }
            link.end();
        }
        peers.close(open, Duration.ofSeconds(END_SECONDS));
        threads.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
