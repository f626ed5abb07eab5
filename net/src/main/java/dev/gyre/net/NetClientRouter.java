package dev.gyre.net;

import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The choice of the node to which a {@link NetClient} sends. For the client's event loop.
 *
 * <p>The router stays with one connection until it is told to leave it. It then visits the client's addresses in turn,
 * and takes the least recently chosen IP address of each name. A lookup or a probe that takes too long is not cancelled:
 * the router also tries the next address, and takes whichever node answers first. So a frozen node costs little time,
 * and a slow network still works.
 */
final class NetClientRouter<M> implements AutoCloseable {
    private static final long MIN_PAUSE_MILLIS = 50;

    /** Limits the rate of connections to a cluster that is down, without delaying its clients much when it is back. */
    private static final long MAX_PAUSE_MILLIS = 400;

    /** One of the addresses that the client was given. */
    private static final class Target<M> {
        final Address address;

        /** The least recently chosen connection comes first. */
        final SequencedMap<InetAddress, NetClientConnection<M>> connections = new LinkedHashMap<>();

        boolean isResolving;

        Target(Address address) {
            this.address = address;
        }
    }

    private final List<Target<M>> targets;
    private final EventLoop loop;
    private final Duration patience;
    private final BiFunction<Address, InetAddress, NetClientConnection<M>> connections;
    private final Runnable onChange;
    private final HostResolver names;

    /** The latest failure of each address since a node last answered. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    private @Nullable NetClientConnection<M> current;

    /** The target whose lookup will become the current connection. */
    private @Nullable Target<M> resolving;

    /** Present while the router waits for a lookup, a probe or the end of a pause. */
    private @Nullable Future<?> timer;

    private int nextTarget;
    private int failuresInRound;
    private long pauseMillis = MIN_PAUSE_MILLIS;

    /**
     * @param patience how long to wait for one address before trying the next as well
     * @param onChange called when it is worth calling {@link #find} again
     */
    NetClientRouter(
            List<Address> addresses,
            HostResolver names,
            EventLoop loop,
            Duration patience,
            BiFunction<Address, InetAddress, NetClientConnection<M>> connections,
            Runnable onChange) {
        this.targets = addresses.stream().map(Target<M>::new).toList();
        this.names = names;
        this.loop = loop;
        this.patience = patience;
        this.connections = connections;
        this.onChange = onChange;
    }

    /** Returns the current connection if its node is responsive, and otherwise starts to look for one that is. */
    Optional<NetClientConnection<M>> find() {
        var connection = current;
        if (connection != null && connection.isResponsive()) {
            return Optional.of(connection);
        }
        if (timer == null) {
            if (connection == null) {
                resolveNext();
            } else {
                moveOnAfter(
                        patience.toNanos(), () -> failures.putIfAbsent(connection.toString(), "it does not answer"));
                connection.probe();
            }
        }
        return Optional.empty();
    }

    private void resolveNext() {
        var target = targets.get(nextTarget);
        nextTarget = (nextTarget + 1) % targets.size();
        resolving = target;
        moveOnAfter(
                patience.toNanos(), () -> failures.put(target.address.toString(), "its name server does not answer"));
        if (!target.isResolving) {
            target.isResolving = true;
            var unused = names.lookUp(target.address.host())
                    .whenCompleteAsync((found, unknown) -> resolved(target, unknown == null ? found : List.of()), loop);
        }
    }

    private void resolved(Target<M> target, List<InetAddress> found) {
        target.isResolving = false;
        boolean isAwaited = target.equals(resolving);
        if (found.isEmpty()) {
            failures.put(target.address.toString(), "the host name cannot be resolved");
            if (isAwaited) {
                skip();
            }
            return;
        }
        update(target, found);
        if (current == null) {
            var chosen = target.connections.firstEntry();
            target.connections.putLast(chosen.getKey(), chosen.getValue());
            choose(chosen.getValue());
            onChange.run();
        }
    }

    private void update(Target<M> target, List<InetAddress> found) {
        for (var ip : found.reversed()) {
            if (!target.connections.containsKey(ip)) {
                target.connections.putFirst(ip, connections.apply(target.address, ip));
            }
        }
        for (var entry : new LinkedHashMap<>(target.connections).entrySet()) {
            if (!found.contains(entry.getKey())) {
                var gone = entry.getValue();
                target.connections.remove(entry.getKey());
                leave(gone);
                gone.retire();
                failures.remove(gone.toString());
            }
        }
    }

    private void choose(@Nullable NetClientConnection<M> connection) {
        current = connection;
        resolving = null;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void moveOnAfter(long nanos, Runnable first) {
        Runnable moveOn = () -> {
            first.run();
            choose(null);
            onChange.run();
        };
        timer = loop.schedule(moveOn, nanos, TimeUnit.NANOSECONDS);
    }

    /** Goes on to the next address, after a pause if all have failed. */
    private void skip() {
        choose(null);
        long pause = 0;
        if (++failuresInRound
                >= targets.stream()
                        .mapToInt(target -> Math.max(1, target.connections.size()))
                        .sum()) {
            failuresInRound = 0;
            pause = pauseMillis;
            pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
        }
        moveOnAfter(TimeUnit.MILLISECONDS.toNanos(pause), () -> {});
    }

    /** Takes a node that has answered a probe, unless another one has answered first. */
    void responsive(NetClientConnection<M> connection) {
        if (connection.equals(current) || timer != null) {
            choose(connection);
            failures.clear();
            failuresInRound = 0;
            pauseMillis = MIN_PAUSE_MILLIS;
            onChange.run();
        }
    }

    /** Records that a connection has failed, and leaves it. */
    void failed(NetClientConnection<M> connection, String reason) {
        failures.put(connection.toString(), reason);
        if (connection.equals(current)) {
            skip();
        }
    }

    /** Sends later requests to another node, if this is the current one. */
    void leave(NetClientConnection<M> connection) {
        if (connection.equals(current)) {
            choose(null);
            loop.execute(onChange);
        }
    }

    /** Sends later requests to the node with this id, or, if its address is not known yet, to the next one. */
    void redirect(NetClientConnection<M> from, String nodeId) {
        leave(from);
        targets.stream()
                .flatMap(target -> target.connections.values().stream())
                .filter(connection -> connection.nodeId().equals(nodeId))
                .findFirst()
                .filter(named -> current == null)
                .ifPresent(named -> {
                    choose(named);
                    loop.execute(onChange);
                });
    }

    /** Explains why no node is responsive. */
    String describeFailures() {
        var all = new ArrayList<String>();
        failures.forEach((address, reason) -> all.add(address + " cannot be reached: " + reason));
        if (all.isEmpty()) {
            return current == null ? "no node could be reached in time" : current + " has not answered in time";
        }
        return String.join("; ", all);
    }

    @Override
    public void close() {
        names.close();
    }
}
