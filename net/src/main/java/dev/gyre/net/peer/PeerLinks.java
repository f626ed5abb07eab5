package dev.gyre.net.peer;

import dev.gyre.core.PeerDirectory;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.net.Address;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.net.NetStatus;
import dev.gyre.net.channel.Addresses;
import dev.gyre.net.channel.Channels;
import dev.gyre.net.channel.HostResolver;
import dev.gyre.net.channel.RateLimitedLog;
import dev.gyre.net.security.NodeSecurity;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connections between this node and its peers. For the node's thread, unless a method says otherwise.
 *
 * <p>A link is either <em>permanent</em> or made on demand. The links to published members are permanent, and so are
 * those to the configured peers (the seeds) while this node is not a member itself. In a node that publishes no
 * membership, every peer that is configured or has connected has a permanent link. Any other node gets a link when it
 * connects, is introduced or is sent a message, and loses it after {@link #LINGER_SECONDS} without use. So a non-member
 * can be answered and a removed member gets its last messages, but is not reconnected indefinitely.
 *
 * <p>All connections with a peer belong to one of its processes, which {@link Hello#incarnation} identifies. When
 * another process connects with the same id, the peer has either restarted or been started twice. The newcomer waits
 * until the connections of the former process close, or until their heartbeats prove that it is still running.
 */
public final class PeerLinks implements PeerDirectory {
    /** Longer than the usual timeout of a request, so that a conversation needs only one connection. */
    static final int LINGER_SECONDS = 10;

    /** Bounds the memory that remote parties can use up. No fully connected cluster is this large. */
    private static final int MAX_PEERS = 1000;

    /** Limits the links to peers without any known address. There are more only if the service invents ids. */
    private static final int MAX_WITHOUT_ADDRESS = 100;

    /** A process that is heard this long after its successor connected is running; earlier bytes were in flight. */
    private static final long IN_FLIGHT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private static final long RECHECK_MILLIS = 20;

    private static final Logger log = SafeLogger.of(PeerLinks.class);

    /** An observer of the peers that the status lists. It is called on any thread, but never concurrently. */
    public interface Watcher {
        void added(String peer, PeerLink link);

        void removed(String peer);
    }

    private final NetSettings settings;
    private final PeerEventLoop poller;
    private final EventLoop loop;
    private final Hello own;
    private final PeerConnector connector;
    private final SplittableRandom random = new SplittableRandom(System.nanoTime());
    private final Map<String, PeerLink> links = new HashMap<>();
    private final Map<String, InboundPeerHandler> inbound = new HashMap<>();

    /** Outlives the links, so that an expired link can be made again. The least recently used peer comes first. */
    private final Map<String, PeerAddresses> addresses = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<String, Set<String>> membersByGroup = new HashMap<>();

    /** The number of groups that list each member. */
    private final Map<String, Integer> groupCounts = new HashMap<>();

    /** The links that are permanent or connected. Changed while holding the lock of {@link #watchers}. */
    private final Map<String, PeerLink> listed = new ConcurrentSkipListMap<>();

    private final List<Watcher> watchers = new ArrayList<>();
    private final AtomicLong duplicateIds = new AtomicLong();
    private final RateLimitedLog warnings = new RateLimitedLog(log);
    private boolean mayMembersHaveChanged;
    private boolean isClosed;

    /**
     * Creates the links; {@link #start} connects them.
     *
     * @param listening the address of the node's main port, with the number that the operating system chose
     */
    public PeerLinks(
            NetSettings settings, NetOptions options, Address listening, NodeSecurity security, PeerEventLoop poller) {
        this.settings = settings;
        this.poller = poller;
        this.loop = poller.eventLoop();
        var advertised = options.advertise().or(() -> ownEntry(settings));
        this.own = Hello.of(settings.cluster(), settings.nodeId(), random.nextLong(), listening, advertised);
        this.connector = new PeerConnector(own, security, loop);
    }

    /** Returns the node's own entry among its peers, unless it is loopback and other peers are on other machines. */
    private static Optional<Address> ownEntry(NetSettings settings) {
        boolean isOneMachine = settings.peers().values().stream().allMatch(Addresses::isLoopback);
        return Optional.ofNullable(settings.peers().get(settings.nodeId()))
                .filter(own -> Addresses.isConnectable(own) && (isOneMachine || !Addresses.isLoopback(own)));
    }

    /** Returns the hello with which this node introduces itself. For any thread. */
    Hello ownHello() {
        return own;
    }

    /** Starts to connect to the configured peers. */
    public void start() {
        reconcile();
        var unused = loop.scheduleWithFixedDelay(this::expireLinks, 1, 1, TimeUnit.SECONDS);
    }

    @Override
    public Optional<String> addressOf(String node) {
        if (node.equals(settings.nodeId())) {
            return Optional.of(ownAddress().toString());
        }
        return addresses.containsKey(node) || settings.peers().containsKey(node)
                ? addresses(node).best().map(Address::toString)
                : Optional.empty();
    }

    /**
     * Returns the known addresses of the members by node id, starting with this node if it is one. Without a published
     * membership, the members are this node and the peers to which it has a permanent link.
     */
    public Map<String, String> memberAddresses() {
        var ids = new ArrayList<>(new TreeSet<>(membersByGroup.isEmpty() ? listed.keySet() : groupCounts.keySet()));
        if (isMember(settings.nodeId())) {
            ids.addFirst(settings.nodeId());
        }
        var members = new LinkedHashMap<String, String>();
        ids.forEach(id -> addressOf(id).ifPresent(address -> members.putIfAbsent(id, address)));
        return members;
    }

    @Override
    public boolean isConnected(String node) {
        var link = listed.get(node);
        return link != null && link.isConnected();
    }

    /** Returns whether {@link #memberAddresses} may have changed since the last call of this method. */
    public boolean pollMemberChange() {
        boolean isChanged = mayMembersHaveChanged;
        mayMembersHaveChanged = false;
        return isChanged;
    }

    /** Returns the address that others should store. At a wildcard, that is the stored one, or else a guess. */
    private Address ownAddress() {
        return own.advertised()
                .or(() -> own.host().flatMap(own::at))
                .or(() -> addresses(settings.nodeId()).published())
                .orElseGet(() -> new Address(HostResolver.localName(), own.port()));
    }

    @Override
    public void publish(String group, Collection<String> members, Map<String, String> published) {
        mayMembersHaveChanged = true;
        published.forEach((member, address) -> {
            try {
                if (addresses(member).publish(PeerAddresses.parse(address))) {
                    retry(member);
                }
            } catch (IllegalArgumentException e) {
                // It is replicated state, which must not stop every node that reads it.
                warnings.warn(settings.nodeId() + " ignores the stored address of " + member + ": " + e.getMessage());
            }
        });
        var current = Set.copyOf(members);
        var former = current.isEmpty() ? membersByGroup.remove(group) : membersByGroup.put(group, current);
        if (!current.equals(former)) {
            current.forEach(member -> groupCounts.merge(member, 1, Integer::sum));
            for (var member : former == null ? Set.<String>of() : former) {
                groupCounts.computeIfPresent(member, (id, count) -> count == 1 ? null : count - 1);
            }
            reconcile();
        }
    }

    @Override
    public void introduce(String node, String address) {
        var parsed = PeerAddresses.parse(address);
        if (node.equals(settings.nodeId())) {
            return;
        }
        if (addresses(node).introduce(parsed, groupCounts.containsKey(node))) {
            retry(node);
            var unused = linkTo(node);
        }
        var link = links.get(node);
        if (link != null) {
            link.tryIntroduced();
        }
    }

    @Override
    public boolean isMember(String node) {
        return membersByGroup.isEmpty() || groupCounts.containsKey(node);
    }

    private PeerAddresses addresses(String peer) {
        if (addresses.size() >= 2 * MAX_PEERS && !addresses.containsKey(peer)) {
            addresses.keySet().stream()
                    .filter(id -> !links.containsKey(id))
                    .findFirst()
                    .ifPresent(addresses::remove);
        }
        return addresses.computeIfAbsent(
                peer,
                id -> new PeerAddresses(Optional.ofNullable(settings.peers().get(id))));
    }

    private void retry(String peer) {
        var link = links.get(peer);
        if (link != null) {
            link.connect();
        }
    }

    /** Returns the link for a message to a peer, or null if there are too many links to make another. */
    public @Nullable PeerLink linkTo(String peer) {
        var link = links.get(peer);
        if (link != null) {
            link.markUsed();
            return link;
        }
        boolean hasRoom = links.size() < MAX_PEERS
                && (!addresses(peer).isEmpty()
                        || links.values().stream()
                                        .filter(PeerLink::hasNoAddress)
                                        .count()
                                < MAX_WITHOUT_ADDRESS);
        return hasRoom && !isClosed ? link(peer) : null;
    }

    private PeerLink link(String peer) {
        var link = links.get(peer);
        if (link == null) {
            link = new PeerLink(
                    settings.nodeId(), peer, addresses(peer), connector, loop, random.split(), new LinkEvents());
            links.put(peer, link);
            link.start();
        }
        return link;
    }

    /** Creates the permanent links that are missing, and updates the status. */
    private void reconcile() {
        if (isClosed) {
            return;
        }
        for (var peers : List.of(settings.peers().keySet(), groupCounts.keySet())) {
            peers.stream().filter(this::isPermanent).forEach(this::link);
        }
        links.keySet().forEach(this::updateListing);
    }

    private boolean isPermanent(String peer) {
        if (peer.equals(settings.nodeId())) {
            return false;
        }
        if (membersByGroup.isEmpty()) {
            return settings.peers().containsKey(peer) || inbound.containsKey(peer) || listed.containsKey(peer);
        }
        return groupCounts.containsKey(peer)
                || (settings.peers().containsKey(peer) && !groupCounts.containsKey(settings.nodeId()));
    }

    private void expireLinks() {
        links.entrySet().removeIf(entry -> {
            var link = entry.getValue();
            if (isPermanent(entry.getKey())) {
                link.markUsed();
            } else if (link.countIdleSecond() > LINGER_SECONDS) {
                link.close();
                updateListing(entry.getKey());
                return true;
            }
            return false;
        });
    }

    private void updateListing(String peer) {
        mayMembersHaveChanged = true;
        var link = links.get(peer);
        synchronized (watchers) {
            if (link != null && (link.isConnected() || isPermanent(peer))) {
                if (listed.put(peer, link) == null) {
                    watchers.forEach(watcher -> watcher.added(peer, link));
                }
            } else if (listed.remove(peer) != null) {
                watchers.forEach(watcher -> watcher.removed(peer));
            }
        }
    }

    /** Reports the listed peers to a watcher, and every later change. For any thread. */
    public void watch(Watcher watcher) {
        synchronized (watchers) {
            watchers.add(watcher);
            listed.forEach(watcher::added);
        }
    }

    /** Returns the state of the links that are permanent or connected, ordered by node id. For any thread. */
    public List<NetStatus.Peer> status() {
        return listed.values().stream().map(PeerLink::status).toList();
    }

    /** Returns how many connections were refused because a running peer has their id. For any thread. */
    public long duplicateIds() {
        return duplicateIds.get();
    }

    /**
     * Takes over the connection of an authenticated peer: appends the handler of its frames, moves it to the node's
     * thread and answers the hello there. Called on the channel's event loop.
     */
    void accept(Hello hello, Channel channel, InboundPeerHandler handler) {
        var source = ((InetSocketAddress) channel.remoteAddress()).getAddress();

        channel.pipeline().addLast(InboundPeerHandler.NAME, handler);
        Channels.move(channel, loop, () -> admit(hello, source, handler, System.nanoTime()));
    }

    /** Opens a peer's connection, refuses it as a duplicate, or checks again later if it is too early to decide. */
    private void admit(Hello hello, InetAddress source, InboundPeerHandler handler, long arrivedNanos) {
        if (isClosed || !handler.isOpen()) {
            return;
        }
        var peer = hello.node();
        var incumbentHeard = otherProcessHeardNanos(peer, hello.incarnation());
        if (incumbentHeard.isEmpty()) {
            open(hello, source, handler);
        } else if (incumbentHeard.getAsLong() - arrivedNanos > IN_FLIGHT_NANOS) {
            duplicateIds.incrementAndGet();
            var reason = "two processes have the node id " + peer + ": " + settings.nodeId() + " keeps the one at "
                    + addressOf(peer).orElse("an unknown address") + " and refuses the one that connects from "
                    + source.getHostAddress() + " and listens at port " + hello.port()
                    + "; stop one of them, or give it another id";
            warnings.warn(reason);
            handler.refuse(reason);
        } else {
            var unused = loop.schedule(
                    () -> admit(hello, source, handler, arrivedNanos), RECHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void open(Hello hello, InetAddress source, InboundPeerHandler handler) {
        var peer = hello.node();
        if (!links.containsKey(peer) && Math.max(links.size(), inbound.size()) >= MAX_PEERS) {
            var reason = settings.nodeId() + " refused " + peer + ": it already has " + MAX_PEERS + " peers";
            warnings.warn(reason);
            handler.refuse(reason);
            return;
        }
        inbound.put(peer, handler);
        handler.open(own, () -> inbound.remove(peer, handler));
        boolean hasMoved = addresses(peer).connectedFrom(source, hello);
        link(peer).onPeerConnected(hasMoved);
        updateListing(peer);
    }

    /** Returns when a connected process of this peer with a different incarnation was last heard, if there is one. */
    private OptionalLong otherProcessHeardNanos(String peer, long incarnation) {
        var handler = inbound.get(peer);
        if (handler != null && handler.incarnation() != incarnation) {
            return OptionalLong.of(handler.heardNanos());
        }
        var link = links.get(peer);
        return link != null && link.isConnected() && link.incarnation() != incarnation
                ? OptionalLong.of(link.heardNanos())
                : OptionalLong.empty();
    }

    /**
     * Closes all links once their queued messages have been written.
     *
     * @param closing other connections that are being closed, which this method also waits for
     */
    public void close(ChannelGroup closing, Duration timeout) {
        isClosed = true;
        for (var link : links.values()) {
            var channel = link.channel();
            if (channel != null) {
                closing.add(channel);
            }
            link.close();
        }
        poller.shutDownAfter(closing.newCloseFuture(), timeout);
        connector.close();
    }

    private final class LinkEvents implements PeerLink.Listener {
        @Override
        public boolean isOtherProcessConnected(String peer, long incarnation) {
            return otherProcessHeardNanos(peer, incarnation).isPresent();
        }

        @Override
        public void stateChanged(String peer) {
            updateListing(peer);
        }
    }
}
