package dev.gyre.net.peer;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.core.retry.Backoff;
import dev.gyre.net.Address;
import dev.gyre.net.NetStatus;
import dev.gyre.net.channel.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connection that this node opens to one peer, and the queue of messages for it. The node sends on this connection
 * and receives on the one that the peer opens. Neither side has to choose between two connections, and each direction
 * is one ordered stream.
 *
 * <p>Connecting proceeds in rounds, each of which tries all {@link PeerAddresses}. During a round, messages wait for
 * its result. If it fails they are dropped: the peer is down, and a sender that needs a reply retries. The next round
 * starts after a {@link Backoff}, or immediately when the peer connects to this node or gets a new address.
 *
 * <p>For the node's thread. The public getters may be called from any thread.
 */
public final class PeerLink extends FrameQueue {
    /** Short, because a peer that has just stopped may be back in a moment. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

    /** Ensures that a node which restarts without its data and peers is contacted by its cluster within a second. */
    static final Duration MAX_PAUSE = Duration.ofMillis(500);

    /** How long to keep messages for a peer without an address: longer than any node pauses between two rounds. */
    private static final long AWAIT_PEER_MILLIS = 5000;

    /**
     * How much to keep for such a peer: enough for the first requests, and little if the service has invented the id.
     */
    private static final long AWAIT_PEER_MAX_BYTES = 256 << 10;

    private static final Logger log = SafeLogger.of(PeerLink.class);

    private enum State {
        /** No address is known, but the peer may be about to connect to this node. Messages are kept. */
        AWAITING_PEER,
        /** A round is in progress. Messages are kept. */
        CONNECTING,
        CONNECTED,
        /** The next round is scheduled, or no address is known. Messages are dropped. */
        DOWN,
        CLOSED
    }

    private record PendingBatch(ByteBuf bytes, int messages) {}

    /** The link's view of the node's other connections. */
    interface Listener {
        /** Returns whether a process with this id and a different {@link Hello#incarnation} is connected. */
        boolean isOtherProcessConnected(String peer, long incarnation);

        /** Called when the link has connected or gone down. */
        void stateChanged(String peer);
    }

    private final String nodeId;
    private final String peer;
    private final PeerAddresses addresses;
    private final PeerConnector connector;
    private final EventLoop loop;
    private final Backoff backoff = new Backoff(FIRST_PAUSE, MAX_PAUSE);
    private final RandomGenerator random;
    private final Listener listener;
    private final ArrayDeque<PendingBatch> pending = new ArrayDeque<>();

    /** The reason why each address of the current round has failed. */
    private final Map<Address, String> failures = new LinkedHashMap<>();

    private volatile State state = State.AWAITING_PEER;
    private volatile @Nullable Address address;
    private volatile @Nullable Channel channel;
    private long incarnation;
    private long heardNanos;

    /** The number of the latest attempt; events of earlier ones are ignored. */
    private int latestAttempt;

    /** The attempt at an introduced address, during which the link keeps its connection. */
    private @Nullable Attempt trial;

    /** Also selects among the IP addresses of a name, so that successive rounds try each of them. */
    private int failedRounds;

    private int idleSeconds;
    private boolean isFailureLogged;

    PeerLink(
            String nodeId,
            String peer,
            PeerAddresses addresses,
            PeerConnector connector,
            EventLoop loop,
            RandomGenerator random,
            Listener listener) {
        this.nodeId = nodeId;
        this.peer = peer;
        this.addresses = addresses;
        this.connector = connector;
        this.loop = loop;
        this.random = random;
        this.listener = listener;
    }

    /** Starts to connect. If the peer has no address, its messages are kept for a few seconds in case it connects. */
    void start() {
        connect();
        if (state == State.AWAITING_PEER) {
            var unused = loop.schedule(this::stopAwaitingPeer, AWAIT_PEER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void stopAwaitingPeer() {
        if (state == State.AWAITING_PEER) {
            if (!pending.isEmpty()) {
                log.warn(
                        "{} dropped its messages to {}, which has no known address and has not connected",
                        nodeId,
                        peer);
            }
            state = State.DOWN;
            dropPending();
        }
    }

    public boolean isConnected() {
        return state == State.CONNECTED;
    }

    boolean hasNoAddress() {
        return address == null;
    }

    /** Returns the {@link Hello#incarnation} of the connected process. */
    long incarnation() {
        return incarnation;
    }

    /** Returns the {@link System#nanoTime} at which the connected process was last heard. */
    long heardNanos() {
        return heardNanos;
    }

    void markUsed() {
        idleSeconds = 0;
    }

    /** Notes that a second has passed, and returns the number of seconds since the last use. */
    int countIdleSecond() {
        return ++idleSeconds;
    }

    NetStatus.Peer status() {
        return new NetStatus.Peer(
                peer, Objects.toString(address, "nowhere yet"), isConnected(), waitingBytes(), droppedMessages());
    }

    /** Connects without further delay, because the peer has just connected to this node. */
    void onPeerConnected(boolean hasMoved) {
        markUsed();
        if (state == State.CONNECTING && hasMoved) {
            tryNextAddress(); // an attempt at the former address may hang until its timeout
        } else {
            connect();
        }
    }

    @Override
    protected void send(ByteBuf batch, int messages) {
        var current = channel;
        if (state == State.CONNECTED && current != null) {
            write(current, batch, messages);
        } else if (state == State.CONNECTING
                || (state == State.AWAITING_PEER && waitingBytes() <= AWAIT_PEER_MAX_BYTES)) {
            pending.add(new PendingBatch(batch, messages));
        } else {
            drop(batch, messages);
        }
    }

    private void drop(ByteBuf batch, int messages) {
        releaseBytes(batch.readableBytes());
        countDropped(messages);
        batch.release();
    }

    private void dropPending() {
        pending.forEach(batch -> drop(batch.bytes(), batch.messages()));
        pending.clear();
    }

    /** Starts a round of attempts, unless the link is connected or connecting. Rounds repeat until {@link #close}. */
    void connect() {
        if ((state == State.DOWN || state == State.AWAITING_PEER) && !addresses.isEmpty()) {
            state = State.CONNECTING;
            failures.clear();
            addresses.startRound();
            tryNextAddress();
        }
    }

    private void tryNextAddress() {
        var next = addresses.next().orElse(null);
        if (next == null) {
            failedRounds++;
            goDown();
            return;
        }
        address = next;
        var attempt = new Attempt(++latestAttempt, next);
        connector.resolve(next.host(), attempt::resolved);
    }

    /** Makes a connected link try an address that was introduced, and move there if the peer answers. */
    void tryIntroduced() {
        if (state == State.CONNECTED && trial == null) {
            addresses.pollUntried().ifPresent(target -> {
                var attempt = new Attempt(-1, target);
                trial = attempt;
                connector.resolve(target.host(), attempt::resolved);
            });
        }
    }

    private void goDown() {
        if (!isFailureLogged) {
            isFailureLogged = true;
            var reasons = failures.entrySet().stream()
                    .map(failure -> "at " + failure.getKey() + ": " + failure.getValue())
                    .collect(Collectors.joining("; "));
            log.warn("{} cannot reach {} {}; it will retry", nodeId, peer, reasons);
        }
        state = State.DOWN;
        channel = null;
        trial = null;
        dropPending();
        listener.stateChanged(peer);
        int lastAttempt = latestAttempt;
        Runnable retry = () -> {
            if (latestAttempt == lastAttempt) { // otherwise a later round has set its own timer
                connect();
            }
        };
        var unused = loop.schedule(retry, backoff.next(random).toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public @Nullable Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        var current = channel;
        state = State.CLOSED;
        dropPending();
        if (current != null) {
            Channels.closeAfterWrites(current);
        }
    }

    /** One attempt to connect to one address, and the connection that results from it. */
    private final class Attempt implements OutboundPeerHandler.Listener {
        private int number;
        private final Address target;

        Attempt(int number, Address target) {
            this.number = number;
            this.target = target;
        }

        private boolean isInProgress() {
            return equals(trial) ? state == State.CONNECTED : state == State.CONNECTING && number == latestAttempt;
        }

        void resolved(List<InetAddress> found) {
            if (found.isEmpty()) {
                failed("the host name cannot be resolved");
            } else if (isInProgress()) {
                connector.connect(peer, found.get(Math.floorMod(failedRounds, found.size())), target.port(), this);
            }
        }

        @Override
        public void opened(Channel opened, Hello hello) {
            if (!isInProgress()) {
                Channels.close(opened);
                return;
            }
            if (listener.isOtherProcessConnected(peer, hello.incarnation())) {
                failed("another process with the id " + peer + " is connected to this node");
                Channels.close(opened);
                return;
            }
            var former = channel;
            if (equals(trial) && former != null) {
                trial = null;
                number = ++latestAttempt;
                address = target;
                Channels.closeAfterWrites(former);
            }
            state = State.CONNECTED;
            channel = opened;
            heardNanos = System.nanoTime();
            addresses.worked(target);
            failures.clear();
            incarnation = hello.incarnation();
            backoff.reset();
            isFailureLogged = false;
            log.info("{} is connected to {} at {}", nodeId, peer, target);
            listener.stateChanged(peer);
            for (var batch = pending.poll(); batch != null; batch = pending.poll()) {
                write(opened, batch.bytes(), batch.messages());
            }
            tryIntroduced();
        }

        @Override
        public void heartbeatReceived() {
            heardNanos = System.nanoTime();
        }

        @Override
        public void failed(String reason) {
            if (equals(trial) && state == State.CONNECTED) {
                trial = null;
                addresses.failed(target);
                log.warn("{} cannot reach {} at {}: {}; it keeps using {}", nodeId, peer, target, reason, address);
                listener.stateChanged(peer);
                tryIntroduced();
            }
            if (state == State.CLOSED || state == State.DOWN || number != latestAttempt) {
                return;
            }
            failures.put(target, reason);
            if (state == State.CONNECTING) {
                addresses.failed(target);
                tryNextAddress();
            } else {
                goDown();
            }
        }
    }
}
