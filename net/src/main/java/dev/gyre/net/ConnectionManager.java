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
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * All connections of a node: its port, where peers and clients come in, and a {@link PeerLink} to each peer. For any thread; nothing blocks but the
 * beginning and the end.
 */
final class ConnectionManager implements AutoCloseable {
    /** For clients, and for callers until they have said who they are. On a small machine a second thread only adds wake-ups. */
    private static final int THREADS = Runtime.getRuntime().availableProcessors() > 2 ? 2 : 1;

    /** Each node has a connection to each other: no cluster is that large, and a stranger cannot make it so. */
    private static final int MAX_PEERS = 1000;

    /** Connections that the system keeps until they are accepted: as many as may come back at once when a node does. */
    private static final int BACKLOG = 1024;

    /** How long what has been handed over may take to leave when the node ends. */
    private static final long END_SECONDS = 2;

    /** Peers that are sent to before they have called; there are more only if the service makes ids up. */
    private static final int MAX_AWAITED = 100;

    private final InboundSink intake;
    private final NetSettings settings;
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(
            THREADS, new DefaultThreadFactory("gyre-net", true), NioIoHandler.newFactory());
    private final ThreadlessPeerEventLoop peerLoop;
    private final Channel door;
    private final Optional<Channel> httpDoor;
    private final OutboundPeerHandler.Setting calls;
    private final SplittableRandom random = new SplittableRandom(System.nanoTime());
    private final Map<String, PeerLink> peers = new ConcurrentHashMap<>();
    /** Who wants to know of peers; it and new peers are guarded by the map of peers. */
    private final List<BiConsumer<String, PeerLink>> watchers = new ArrayList<>();

    /** Links to peers that have no address and have not called yet; guarded by the map of peers. */
    private final Map<String, PeerLink> awaited = new TreeMap<>();

    private final Map<Long, SendQueue> clients = new ConcurrentHashMap<>();

    /** Starts far from the numbers of an earlier life: a late reply to one of its clients must not reach another. */
    private final AtomicLong lastClient = new AtomicLong(random.nextLong(1L << 52));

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
        var own = Hello.of(
                settings.cluster(),
                settings.nodeId(),
                random.nextLong(),
                address().port());
        this.calls = new OutboundPeerHandler.Setting(own, new HostResolver(), certificates);
        this.httpDoor = settings.http().map(at -> open(at, channel -> openHttp(channel, operations)));
        this.peerLoop = new ThreadlessPeerEventLoop(node);
    }

    ThreadlessPeerEventLoop peerLoop() {
        return peerLoop;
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
        settings.peers().forEach((peer, address) -> {
            if (!peer.equals(settings.nodeId())) {
                link(peer, Optional.of(address)).connect();
            }
        });
    }

    private PeerLink link(String peer, Optional<Address> address) {
        synchronized (peers) {
            var known = peers.get(peer);
            if (known != null) {
                return known;
            }
            var made = Objects.requireNonNullElseGet(awaited.remove(peer), () -> newLink(peer, address));
            peers.put(peer, made);
            watchers.forEach(watcher -> watcher.accept(peer, made));
            return made;
        }
    }

    private PeerLink newLink(String peer, Optional<Address> address) {
        var link = new PeerLink(peer, new PeerAddressSelector(address), calls, peerLoop, new Backoff(random.split()));
        if (address.isEmpty()) {
            link.awaitCall();
        }
        return link;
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
        return calls.own();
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

    /** Tells of each peer, and of those that are found later; the watcher is told on any thread. */
    void onPeer(BiConsumer<String, PeerLink> watcher) {
        synchronized (peers) {
            watchers.add(watcher);
            peers.forEach(watcher);
        }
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
        var links = new TreeMap<>(peers).values().stream().map(PeerLink::status).toList();
        return new NetStatus(settings.nodeId(), address(), links, clients.size(), refused.get());
    }

    /**
     * A peer has called. One that the settings do not name is a newcomer: it can be reached from now on.
     *
     * @throws Hello.Refused when there are too many of those
     */
    void heard(Hello hello, InetAddress from) throws Hello.Refused {
        if (peers.size() >= MAX_PEERS && !peers.containsKey(hello.node())) {
            throw new Hello.Refused("there are " + MAX_PEERS + " nodes already");
        }
        link(hello.node(), Optional.empty()).heard(hello, from);
    }

    /** The way to a peer, also to one that has yet to call; null if there are too many of those. */
    @Nullable PeerLink peer(String id) {
        var known = peers.get(id);
        return known != null ? known : awaited(id);
    }

    private @Nullable PeerLink awaited(String id) {
        synchronized (peers) {
            var link = peers.containsKey(id) ? peers.get(id) : awaited.get(id);
            if (link == null && awaited.size() < MAX_AWAITED) {
                link = newLink(id, Optional.empty());
                awaited.put(id, link);
            }
            return link;
        }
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
        synchronized (peers) {
            awaited.values().forEach(PeerLink::end);
        }
        var open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        for (var link : Stream.concat(peers.values().stream(), clients.values().stream())
                .toList()) {
            var connection = link.connection();
            if (connection != null) {
                open.add(connection);
            }
            link.end();
        }
        peerLoop.end(open.newCloseFuture(), Duration.ofSeconds(END_SECONDS));
        threads.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
        calls.names().close();
    }
}
