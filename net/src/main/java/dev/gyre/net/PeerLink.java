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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection that this node makes to one peer. It sends on it; what the peer sends comes on the one that the peer makes. So neither has to decide which of
 * two connections stays, and each order is that of one stream.
 *
 * <p>While an attempt to connect is under way, messages wait for its result. When it fails they are dropped: the peer is down, and who wants an answer asks
 * again. Then the next attempt comes after a {@link Backoff}, or at once when the peer calls.
 *
 * <p>For the node's thread, which runs the {@link ThreadlessPeerEventLoop}. Any thread may ask for its status, and tell it of a call.
 */
final class PeerLink extends SendQueue {
    /** What a gigabit a second moves in a quarter of a second: a peer that is further behind needs other messages than these. */
    static final long MAX_WAITING_BYTES = 32 << 20;

    /** Longer than any way there and back takes. */
    private static final int CONNECT_MILLIS = 2000;

    /** Longer than a peer that lives pauses between two calls. */
    private static final long AWAITED_MILLIS = Backoff.MAX.toMillis() + CONNECT_MILLIS;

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

    private final String peer;
    private final OutboundPeerHandler.Setting setting;
    private final EventLoop loop;
    private final PeerAddressSelector addresses;
    private final Backoff backoff;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private volatile State state = State.DOWN;
    private volatile String place = "nowhere yet";
    private volatile @Nullable Channel channel;
    private volatile int protocol = Hello.OLDEST;
    private long life;
    /** The number of the last attempt: what earlier ones tell of their ends is old. */
    private int attempt;

    private boolean hasTold;

    PeerLink(
            String peer,
            PeerAddressSelector addresses,
            OutboundPeerHandler.Setting setting,
            EventLoop loop,
            Backoff backoff) {
        super(MAX_WAITING_BYTES);
        this.peer = peer;
        this.addresses = addresses;
        this.setting = setting;
        this.loop = loop;
        this.backoff = backoff;
    }

    /** Keeps what is sent to a peer without an address until it calls, for a few seconds. To be called before any other method. */
    void awaitCall() {
        state = State.AWAITED;
        var unused = loop.schedule(this::stopAwaiting, AWAITED_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void stopAwaiting() {
        if (state == State.AWAITED) {
            log.warn(
                    "{} sends to {}, which has no address here and has not called: that is lost",
                    setting.own().node(),
                    peer);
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

    NetStatus.Peer status() {
        return new NetStatus.Peer(peer, place, isUp(), waitingBytes(), droppedMessages());
    }

    /** The peer has called from there: now it can be reached, maybe at another place than before. */
    void heard(Hello hello, InetAddress from) {
        loop.execute(() -> {
            if (hello.port() > 0) {
                addresses.seen(new Address(from.getHostAddress(), hello.port()));
            }
            if (state == State.UP && life != hello.life()) {
                drop("it has started again"); // its end did not get here
            } else if (state == State.DOWN || (state == State.AWAITED && hello.port() > 0)) {
                state = State.DOWN;
                connect();
            }
        });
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

    /** Begins to connect, and goes on until {@link #end}. */
    void connect() {
        var address = addresses.next();
        if (state != State.DOWN || address.isEmpty()) {
            return;
        }
        state = State.CONNECTING;
        int number = ++attempt;
        place = address.get().toString();
        var unused = setting.names()
                .lookUp(address.get().host(), number)
                .whenComplete((found, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        failed(number, address.get().host() + " is no name that is known here");
                    } else if (state == State.CONNECTING) {
                        connect(number, found, address.get().port());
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
        state = State.UP;
        channel = open;
        life = hello.life();
        protocol = Math.min(Hello.VERSION, hello.version());
        backoff.reset();
        hasTold = false;
        log.info("{} reaches {} at {}", setting.own().node(), peer, place);
        for (var next = held.poll(); next != null; next = held.poll()) {
            write(open, next.batch(), next.count());
        }
    }

    /** An attempt has failed, or its connection is no more. */
    void failed(int number, String reason) {
        if (state == State.ENDED || state == State.DOWN || number != attempt) {
            return;
        }
        if (!hasTold) {
            log.warn(
                    "{} does not reach {} at {}: {}; it goes on trying",
                    setting.own().node(),
                    peer,
                    place,
                    reason);
            hasTold = true;
        }
        if (state == State.CONNECTING) {
            addresses.failed();
        }
        state = State.DOWN;
        channel = null;
        protocol = Hello.OLDEST; // the peer may come back with an older release

        loseHeld();
        var unused = loop.schedule((Runnable) this::connect, backoff.nextMillis(), TimeUnit.MILLISECONDS);
    }

    private void drop(String reason) {
        var open = channel;
        failed(attempt, reason);
        if (open != null) {
            FireAndForgetChannelOps.close(open);
        }
        connect();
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
