package dev.gyre.net.client;

import dev.gyre.net.Address;
import dev.gyre.net.channel.HostResolver;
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
 * Chooses the node to which a client sends its requests. For the client's event loop.
 *
 * <p>The router stays with one connection until that fails or {@link #leave} is called. It then visits the client's
 * addresses in turn, and takes the least recently chosen IP address of each name. A lookup or a probe that takes too
 * long is not cancelled: the router also tries the next address, and takes whichever node answers first. A frozen node
 * therefore costs little time, and a slow network still works.
 *
 * <p>If the current node {@linkplain #prefer recommends} another, the router looks for that one in the background, and
 * changes over only when it has answered. Requests never wait for a node that may be unreachable from here.
 */
final class NodeRouter implements AutoCloseable {
    private static final long MIN_PAUSE_MILLIS = 50;

    /** Limits the rate of connections to a cluster that is down, without delaying its clients much when it is back. */
    private static final long MAX_PAUSE_MILLIS = 400;

    /** How long to ignore further recommendations of a node that may not be among the client's addresses. */
    private static final long SEARCH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** One of the addresses that the client was given. */
    private static final class Target {
        final Address address;

        /** The least recently chosen connection comes first. */
        final SequencedMap<InetAddress, NodeConnection> connections = new LinkedHashMap<>();

        boolean isResolving;

        Target(Address address) {
            this.address = address;
        }
    }

    private final List<Target> targets;
    private final EventLoop loop;
    private final Duration addressTimeout;
    private final BiFunction<Address, InetAddress, NodeConnection> connections;
    private final Runnable onChange;
    private final HostResolver resolver;

    /** The latest failure of each address since a node last answered. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    private @Nullable NodeConnection current;

    /** The target whose lookup will become the current connection. */
    private @Nullable Target resolving;

    /** Present while the router waits for a lookup, a probe or the end of a pause. */
    private @Nullable Future<?> timer;

    /** The id of the node to change to as soon as it answers a probe. */
    private @Nullable String preferred;

    private @Nullable String searched;
    private long searchedNanos;
    private int nextTarget;
    private int failuresInRound;
    private long pauseMillis = MIN_PAUSE_MILLIS;

    /**
     * Creates a router that starts with the first address.
     *
     * @param addressTimeout how long to wait for one address before trying the next as well
     * @param onChange called when it is worth calling {@link #find} again
     */
    NodeRouter(
            List<Address> addresses,
            HostResolver resolver,
            EventLoop loop,
            Duration addressTimeout,
            BiFunction<Address, InetAddress, NodeConnection> connections,
            Runnable onChange) {
        this.targets = addresses.stream().map(Target::new).toList();
        this.resolver = resolver;
        this.loop = loop;
        this.addressTimeout = addressTimeout;
        this.connections = connections;
        this.onChange = onChange;
    }

    /** Returns the current connection if its node is responsive, and otherwise starts to look for one that is. */
    Optional<NodeConnection> find() {
        var connection = current;
        if (connection != null && connection.isResponsive()) {
            return Optional.of(connection);
        }
        if (timer == null) {
            if (connection == null) {
                resolveNext();
            } else {
                moveOnAfter(
                        addressTimeout.toNanos(),
                        () -> failures.putIfAbsent(connection.toString(), "it does not answer"));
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
                addressTimeout.toNanos(),
                () -> failures.put(target.address.toString(), "its name server does not answer"));
        if (!target.isResolving) {
            target.isResolving = true;
            var unused = resolver.lookUp(target.address.host())
                    .whenCompleteAsync((found, unknown) -> resolved(target, unknown == null ? found : List.of()), loop);
        }
    }

    private void resolved(Target target, List<InetAddress> found) {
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

    private void update(Target target, List<InetAddress> found) {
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

    private void choose(@Nullable NodeConnection connection) {
        current = connection;
        preferred = null;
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

    /** Moves to the next address, after a pause if all of them have failed. */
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
    void responsive(NodeConnection connection) {
        if (connection.equals(current) || timer != null || connection.nodeId().equals(preferred)) {
            choose(connection);
            failures.clear();
            failuresInRound = 0;
            pauseMillis = MIN_PAUSE_MILLIS;
            onChange.run();
        }
    }

    /** Records that a connection has failed, and leaves it. */
    void failed(NodeConnection connection, String reason) {
        failures.put(connection.toString(), reason);
        if (connection.equals(current)) {
            skip();
        }
    }

    /** Sends later requests to another node, if this is the current one. */
    void leave(NodeConnection connection) {
        if (connection.equals(current)) {
            choose(null);
            loop.execute(onChange);
        }
    }

    /** Sends later requests to the node with this id, or, if its address is not known yet, to the next one. */
    void redirect(NodeConnection from, String nodeId) {
        leave(from);
        named(nodeId).filter(named -> current == null).ifPresent(named -> {
            choose(named);
            loop.execute(onChange);
        });
    }

    /** Starts to look for the node that the current one has recommended. */
    void prefer(NodeConnection from, String nodeId) {
        if (!from.equals(current)) {
            return;
        }
        preferred = nodeId;
        named(nodeId).ifPresent(NodeConnection::probe);
        long now = System.nanoTime();
        if (named(nodeId).isEmpty() && (!nodeId.equals(searched) || now - searchedNanos >= SEARCH_INTERVAL_NANOS)) {
            searched = nodeId;
            searchedNanos = now;
            targets.forEach(this::identify);
        }
    }

    /** Probes the other nodes at an address, whose answers reveal their ids. */
    private void identify(Target target) {
        var unused = resolver.lookUp(target.address.host())
                .thenAcceptAsync(
                        found -> {
                            if (preferred != null && !found.isEmpty()) {
                                update(target, found);
                                target.connections.values().stream()
                                        .filter(connection -> !connection.equals(current))
                                        .toList()
                                        .forEach(NodeConnection::probe);
                            }
                        },
                        loop);
    }

    private Optional<NodeConnection> named(String nodeId) {
        return targets.stream()
                .flatMap(target -> target.connections.values().stream())
                .filter(connection -> connection.nodeId().equals(nodeId))
                .findFirst();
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
        resolver.close();
    }
}
