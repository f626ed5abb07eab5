package dev.gyre.net;

import dev.gyre.core.PeerDirectory;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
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
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The connections between this node and its peers. */
final class PeerLinks implements PeerDirectory {
    /** Each node connects to every other: no cluster is this large, and a stranger cannot make it so. */
    private static final int MAX_PEERS = 1000;

    /** Limits the peers that are sent to before they have connected; there are more only if the service invents ids. */
    private static final int MAX_AWAITED = 100;

    private final NetSettings settings;
    private final ThreadlessPeerEventLoop loop;
    private final OutboundPeerHandler.Setting calls;
    private final SplittableRandom random = new SplittableRandom(System.nanoTime());
    private final Map<String, PeerLink> peers = new ConcurrentHashMap<>();
    private final List<BiConsumer<String, PeerLink>> watchers = new ArrayList<>();
    private final Map<String, PeerLink> awaited = new TreeMap<>();

    /**
     * Creates the links; {@link #start} connects them.
     *
     * @param listening where the node listens, with the port that the system chose
     * @param node the thread that serves the connections
     */
    PeerLinks(NetSettings settings, Address listening, Optional<TlsContexts> certificates, Thread node) {
        this.settings = settings;
        var own = Hello.of(settings.cluster(), settings.nodeId(), random.nextLong(), listening.port());
        this.calls = new OutboundPeerHandler.Setting(own, new HostResolver(), certificates);
        this.loop = new ThreadlessPeerEventLoop(node);
    }

    ThreadlessPeerEventLoop loop() {
        return loop;
    }

    /** Returns the hello with which this node introduces itself. */
    Hello own() {
        return calls.own();
    }

    /** Starts to connect to the configured peers. */
    void start() {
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
        var link = new PeerLink(peer, new PeerAddressSelector(address), calls, loop, new Backoff(random.split()));
        if (address.isEmpty()) {
            link.awaitCall();
        }
        return link;
    }

    /** Reports each peer, now and when it is found. */
    void onPeer(BiConsumer<String, PeerLink> watcher) {
        synchronized (peers) {
            watchers.add(watcher);
            peers.forEach(watcher);
        }
    }

    /** Returns the state of each link, ordered by node id. For any thread. */
    List<NetStatus.Peer> status() {
        return new TreeMap<>(peers).values().stream().map(PeerLink::status).toList();
    }

    /**
     * Takes over the connection of an authenticated peer: appends the handler of its frames, moves it to the node's
     * thread and answers the hello there. Called on the channel's event loop.
     *
     * @throws Hello.Refused if there are too many peers
     */
    void accept(Hello hello, Channel channel, ConnectionManager wire) throws Hello.Refused {
        if (peers.size() >= MAX_PEERS && !peers.containsKey(hello.node())) {
            throw new Hello.Refused("there are " + MAX_PEERS + " nodes already");
        }
        link(hello.node(), Optional.empty()).heard(hello, ((InetSocketAddress) channel.remoteAddress()).getAddress());
        channel.pipeline().addLast("frames", new InboundPeerHandler(wire, hello.node(), new ReadThrottle(channel)));
        FireAndForgetChannelOps.move(channel, loop, () -> {
            channel.pipeline().addBefore("frames", "idle", OutboundPeerHandler.idleness());
            FireAndForgetChannelOps.send(channel, own().line());
        });
    }

    /** Returns the link to a peer, which need not have connected yet, or null if there are too many such peers. */
    @Nullable PeerLink linkTo(String id) {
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

    /**
     * Closes all links once their queued messages have been written.
     *
     * @param closing other connections that are being closed, which this method also waits for
     */
    void close(ChannelGroup closing, Duration timeout) {
        synchronized (peers) {
            awaited.values().forEach(PeerLink::end);
        }
        for (var link : peers.values()) {
            var connection = link.connection();
            if (connection != null) {
                closing.add(connection);
            }
            link.end();
        }
        loop.end(closing.newCloseFuture(), timeout);
        calls.names().close();
    }
}
