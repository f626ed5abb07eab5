package dev.gyre.net;

import dev.gyre.core.codec.IncomingMessage;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * All connections of a node: its port, where peers and clients come in, and its {@link PeerLinks}. For any thread; nothing blocks but the
 * beginning and the end.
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
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(
            THREADS, new DefaultThreadFactory("gyre-net", true), NioIoHandler.newFactory());
    private final Channel door;
    private final Optional<Channel> httpDoor;
    private final PeerLinks peers;
    private final Map<Long, SendQueue> clients = new ConcurrentHashMap<>();

    /** Starts far from the numbers of an earlier life: a late reply to one of its clients must not reach another. */
    private final AtomicLong lastClient = new AtomicLong(new SplittableRandom(System.nanoTime()).nextLong(1L << 52));

    private final LoopbackLink itself;
    private final Optional<TlsContexts> certificates;
    private final HttpOriginGuard guard;
    private final RateLimitedLog complaints = new RateLimitedLog(LoggerFactory.getLogger(ConnectionManager.class));
    private final AtomicLong refused = new AtomicLong();
    private final FastThreadLocal<ClientRequestParser> texts = new FastThreadLocal<>() {
        @Override
        protected ClientRequestParser initialValue() {
            return new ClientRequestParser(settings.nodeId(), intake);
        }
    };

    /**
     * Takes the port; {@link #begin} opens it, and connects to the peers.
     *
     * @param node the thread that will serve the connections of peers, and call {@link #begin} and {@link #close}
     * @throws IllegalStateException when the port cannot be had
     */
    ConnectionManager(
            NetSettings settings, InboundSink intake, HttpServerConnectionHandler.Operations operations, Thread node) {
        this.settings = settings;
        this.intake = intake;
        this.guard =
                new HttpOriginGuard(settings.http().map(NetSettings::isLocal).orElse(true));
        this.certificates = settings.tls().map(TlsContexts::new);
        this.itself = new LoopbackLink(settings.nodeId(), intake);
        this.door = open(settings.listen(), channel -> channel.pipeline().addLast(new ProtocolDetector(this)));
        this.httpDoor = settings.http().map(at -> open(at, channel -> openHttp(channel, operations)));
        this.peers = new PeerLinks(settings, address(), certificates, node);
    }

    PeerLinks peers() {
        return peers;
    }

    private void openHttp(Channel channel, HttpServerConnectionHandler.Operations operations) {
        certificates.ifPresent(tls -> channel.pipeline().addLast(tls.accepting(channel.alloc())));
        channel.pipeline()
                .addLast(new HttpServerCodec())
                .addLast(new HttpObjectAggregator(ClientLineHandler.MAX_BYTES))
                .addLast(HttpServerConnectionHandler.idleness())
                .addLast(new HttpServerConnectionHandler(this, operations, guard));
    }

    private Channel open(Address at, Consumer<Channel> handlers) {
        var opening = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false) // who comes now waits for begin()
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
        if (!opening.isSuccess()) {
            var unused = threads.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS);
            throw new IllegalStateException(
                    at + " cannot be listened at: " + opening.cause().getMessage(), opening.cause());
        }
        return opening.channel();
    }

    /** Lets in who waits at the port, and begins to connect to all peers. */
    void begin() {
        door.config().setAutoRead(true);
        httpDoor.ifPresent(channel -> channel.config().setAutoRead(true));
        peers.start();
    }

    /** Where the node listens, with the port that the system gave. */
    Address address() {
        return new Address(settings.listen().host(), ((InetSocketAddress) door.localAddress()).getPort());
    }

    /** Where it answers over HTTP, if it does. */
    Optional<Address> httpAddress() {
        return httpDoor.map(channel -> new Address(
                settings.http().orElseThrow().host(), ((InetSocketAddress) channel.localAddress()).getPort()));
    }

    /** How this node introduces itself. */
    Hello own() {
        return peers.own();
    }

    /** With which connections are made secure; without them none is. */
    Optional<TlsContexts> certificates() {
        return certificates;
    }

    InboundSink intake() {
        return intake;
    }

    /** The calling event loop's reader of what clients send. */
    ClientRequestParser clientText() {
        return texts.get();
    }

    /** Hands a message to the node; says whether there was room for it. */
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

    /** Lets nobody in any more; who is there already gets answers still. */
    void takeNoMore() {
        intake.close();
        FireAndForgetChannelOps.close(door);
    }

    /** Tells the log of something that this node does to a connection. */
    void complain(String text) {
        complaints.tell(settings.nodeId() + " " + text);
    }

    NetStatus status() {
        return new NetStatus(settings.nodeId(), address(), peers.status(), clients.size(), refused.get());
    }

    /** The way back to a client, if it is still there. */
    @Nullable SendQueue client(long connection) {
        return clients.get(connection);
    }

    /** Makes a client known that is to get answers; returns the number of its connection. */
    long admit(SendQueue link) {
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
        door.close().awaitUninterruptibly();
        httpDoor.ifPresent(FireAndForgetChannelOps::close);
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
