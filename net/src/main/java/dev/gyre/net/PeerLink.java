package dev.gyre.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection that this node makes to one peer. The node sends on it, and receives on the connection that the peer
 * makes. So neither side has to choose between two connections, and each direction is one ordered stream.
 *
 * <p>Connecting proceeds in rounds, each of which tries all {@link PeerAddresses}. During a round, messages wait for its
 * result. If it fails they are dropped: the peer is down, and a sender that needs an answer retries. The next round
 * starts after a {@link Backoff}, or at once when the peer connects or gets a new address.
 *
 * <p>For the node's thread, which runs the {@link ThreadlessPeerEventLoop}. Any thread may read the status.
 */
final class PeerLink extends SendQueue {
    /** What a gigabit a second moves in a quarter of a second: a peer that is further behind needs other messages than these. */
    static final long MAX_WAITING_BYTES = 32 << 20;

    /** Longer than any way there and back takes. */
    private static final int CONNECT_MILLIS = 2000;

    /** Longer than a running peer of any release pauses between two attempts to connect. */
    private static final long AWAITED_MILLIS = 5000;

    /** The first requests of a node that starts; a service may make up ids, and then nobody ever calls. */
    private static final long AWAITED_MAX_BYTES = 256 << 10;

    /** TLS encrypts so much before it writes. With Netty's 64 KiB, a large append would take several system calls. */
    private static final WriteBufferWaterMark ENCRYPTED_AHEAD = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

    private enum State {
        /** Nothing says where the peer is, and it may be about to call. */
        AWAITED,
        /** Nobody is there; the next attempt is set, or nothing says where to. */
        DOWN,
        CONNECTING,
        UP,
        ENDED
    }

    private record Held(ByteBuf batch, int count) {}

    /** The link's view of the node's other connections. */
    interface Listener {
        /** Returns whether a process with this id and a different {@link Hello#life} is connected. */
        boolean isOtherProcessConnected(String peer, long life);

        /** Called when the link has come up or gone down. */
        void stateChanged(String peer);
    }

    private final String peer;
    private final OutboundPeerHandler.Setting setting;
    private final EventLoop loop;
    private final PeerAddresses addresses;
    private final Backoff backoff;
    private final Listener listener;
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    /** Why each address of the current round has failed. */
    private final Map<Address, String> failures = new LinkedHashMap<>();

    private volatile State state = State.AWAITED;
    private volatile @Nullable Address address;
    private volatile @Nullable Channel channel;
    private volatile int protocol = Hello.OLDEST;
    private long life;
    private long heardNanos;

    /** The number of the latest attempt; events of earlier ones are ignored. */
    private int attempt;

    /** Selects among the IP addresses of a name. */
    private int failedRounds;

    private int idleSeconds;
    private boolean isFailureLogged;

    PeerLink(
            String peer,
            PeerAddresses addresses,
            OutboundPeerHandler.Setting setting,
            EventLoop loop,
            Backoff backoff,
            Listener listener) {
        super(MAX_WAITING_BYTES);
        this.peer = peer;
        this.addresses = addresses;
        this.setting = setting;
        this.loop = loop;
        this.backoff = backoff;
        this.listener = listener;
    }

    /** Starts to connect. If the peer has no address, its messages are kept for a few seconds in case it connects. */
    void start() {
        connect();
        if (state == State.AWAITED) {
            var unused = loop.schedule(this::stopAwaiting, AWAITED_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void stopAwaiting() {
        if (state == State.AWAITED) {
            if (!held.isEmpty()) {
                log.warn(
                        "{} drops its messages to {}, which has no known address and has not connected",
                        setting.own().node(),
                        peer);
            }
            state = State.DOWN;
            loseHeld();
        }
    }

    @Override
    int protocol() {
        return protocol;
    }

    boolean isUp() {
        return state == State.UP;
    }

    boolean hasNoAddress() {
        return address == null;
    }

    /** Returns the {@link Hello#life} of the connected process. */
    long life() {
        return life;
    }

    /** Returns the {@link System#nanoTime} at which the connected process was last heard. */
    long heardNanos() {
        return heardNanos;
    }

    void heartbeatReceived() {
        heardNanos = System.nanoTime();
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
                peer, Objects.toString(address, "nowhere yet"), isUp(), waitingBytes(), droppedMessages());
    }

    /** Connects without further delay, as the peer has just connected to this node. */
    void called(boolean hasMoved) {
        markUsed();
        if (state == State.CONNECTING && hasMoved) {
            tryNextAddress(); // the former address may not even refuse the connection
        } else {
            connect();
        }
    }

    @Override
    void send(ByteBuf full, int count) {
        var open = channel;
        if (state == State.UP && open != null) {
            write(open, full, count);
        } else if (state == State.CONNECTING || (state == State.AWAITED && waitingBytes() <= AWAITED_MAX_BYTES)) {
            held.add(new Held(full, count));
        } else {
            lose(full, count);
        }
    }

    private void lose(ByteBuf full, int count) {
        gone(full.readableBytes());
        dropped(count);
        full.release();
    }

    private void loseHeld() {
        held.forEach(waiting -> lose(waiting.batch(), waiting.count()));
        held.clear();
    }

    /** Starts a round of attempts, unless the link is connected or connecting. Rounds repeat until {@link #end}. */
    void connect() {
        if ((state == State.DOWN || state == State.AWAITED) && !addresses.isEmpty()) {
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
        int number = ++attempt;
        address = next;
        var unused = setting.names()
                .lookUp(next.host())
                .whenComplete((found, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        failed(number, "the host name cannot be resolved");
                    } else if (state == State.CONNECTING && number == attempt) {
                        connect(number, found.get(Math.floorMod(failedRounds, found.size())), next.port());
                    }
                }));
    }

    private void connect(int number, InetAddress host, int port) {
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.ALLOCATOR, FireAndForgetChannelOps.BUFFERS)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, ENCRYPTED_AHEAD)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new OutboundPeerHandler(this, number, peer, setting))
                .connect(host, port)
                .addListener((ChannelFuture connected) -> {
                    if (!connected.isSuccess()) {
                        failed(number, String.valueOf(connected.cause().getMessage()));
                    }
                });
    }

    /** The peer has answered: what waits goes out. */
    void opened(int number, Channel open, Hello hello) {
        if (state != State.CONNECTING || number != attempt) {
            FireAndForgetChannelOps.close(open);
            return;
        }
        if (listener.isOtherProcessConnected(peer, hello.life())) {
            failed(number, "another process with the id " + peer + " is connected to this node");
            FireAndForgetChannelOps.close(open);
            return;
        }
        state = State.UP;
        channel = open;
        heardNanos = System.nanoTime();
        addresses.worked(Objects.requireNonNull(address));
        failures.clear();
        life = hello.life();
        protocol = Math.min(Hello.VERSION, hello.version());
        backoff.reset();
        isFailureLogged = false;
        log.info("{} reaches {} at {}", setting.own().node(), peer, address);
        listener.stateChanged(peer);
        for (var next = held.poll(); next != null; next = held.poll()) {
            write(open, next.batch(), next.count());
        }
    }

    /** Reports that an attempt has failed, or that its connection has closed. */
    void failed(int number, String reason) {
        if (state == State.ENDED || state == State.DOWN || number != attempt) {
            return;
        }
        var tried = Objects.requireNonNull(address);
        failures.put(tried, reason);
        if (state == State.CONNECTING) {
            addresses.failed(tried);
            tryNextAddress();
        } else {
            goDown();
        }
    }

    private void goDown() {
        if (!isFailureLogged) {
            isFailureLogged = true;
            var reasons = failures.entrySet().stream()
                    .map(failure -> "at " + failure.getKey() + ": " + failure.getValue())
                    .collect(Collectors.joining("; "));
            log.warn("{} does not reach {} {}; it will retry", setting.own().node(), peer, reasons);
        }
        state = State.DOWN;
        channel = null;
        protocol = Hello.OLDEST; // the peer may come back with an older release
        loseHeld();
        listener.stateChanged(peer);
        int last = attempt;
        Runnable retry = () -> {
            if (attempt == last) { // otherwise a later round has set its own timer
                connect();
            }
        };
        var unused = loop.schedule(retry, backoff.nextMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    @Nullable Channel connection() {
        return channel;
    }

    @Override
    void end() {
        var open = channel;
        state = State.ENDED;
        loseHeld();
        if (open != null) {
            FireAndForgetChannelOps.finish(open);
        }
    }
}
