package dev.gyre.replica.thread;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.net.NetClient;
import dev.gyre.net.NetClientOptions;
import dev.gyre.net.client.Binding;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.client.Scheduler;
import dev.gyre.replica.client.Transport;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one cluster, which all clients of this JVM with the same addresses, options and credentials share.
 * The clients run on the thread of the connections, so that a command does not have to wake another.
 *
 * <p>While they all use one group, the members recommend its leader. With several groups, each has a route of its own,
 * and a busy one asks for its leader.
 */
final class NetTransport implements AutoCloseable {
    /** The number of requests with commands in one period at which a group asks for its leader. */
    private static final int BUSY_REQUESTS = 8;

    private static final Duration BUSY_PERIOD = Duration.ofSeconds(1);

    /** @param token its current value, because a connection keeps the one that it has presented */
    private record Key(
            String addresses,
            ClientCredentials credentials,
            Optional<String> token,
            Duration attemptTimeout,
            boolean followsLeader,
            boolean discoversMembers) {}

    /** Guards itself and the counts of all instances. */
    private static final Map<Key, NetTransport> OPEN = new HashMap<>();

    private final Key key;
    private final NetClient<Wire> client;
    private final ClientLoop loop;
    private final FutureBridge bridge;
    private int users;

    // These are confined to the thread.
    private final Map<String, Integer> recentRequests = new HashMap<>();
    private @Nullable String firstGroup;
    private boolean hasSeveralGroups;

    private NetTransport(Key key, NetClient<Wire> client) {
        this.key = key;
        this.client = client;
        loop = ClientLoop.of(client.eventLoop());
        bridge = loop.newBridge();
    }

    /** Returns the transport for some settings. Each call must be followed by one of {@link #close}. */
    static NetTransport open(String addresses, NetClientOptions options) {
        var key = new Key(
                addresses,
                options.credentials(),
                options.credentials().token(),
                options.attemptTimeout(),
                options.followsLeader(),
                options.discoversMembers());
        synchronized (OPEN) {
            var transport = OPEN.computeIfAbsent(
                    key, absent -> new NetTransport(key, NetClient.onSharedThread(addresses, Wire.class, options)));
            transport.users++;
            return transport;
        }
    }

    Scheduler scheduler() {
        return loop;
    }

    FutureBridge newBridge() {
        return bridge.fork();
    }

    /** See {@link Transport#attemptTimeout}. */
    Duration attemptTimeout() {
        return key.attemptTimeout.compareTo(Transport.ATTEMPT_TIMEOUT) > 0
                ? key.attemptTimeout
                : Transport.ATTEMPT_TIMEOUT;
    }

    Promise<Wire> send(Binding binding, Wire.Request request, Duration timeout, boolean isAsked) {
        var bound = client.boundBy(binding);
        var group = request.group();
        firstGroup = Objects.requireNonNullElse(firstGroup, group);
        hasSeveralGroups |= !group.equals(firstGroup);
        if (isAsked && (request instanceof Wire.Query || request instanceof Wire.Queries)) {
            var route = hasSeveralGroups ? group : null;
            return promiseOf(bound.askPatiently(route, request, new Wire.Locate(group), timeout));
        }
        if (!hasSeveralGroups) {
            return promiseOf(isAsked ? bound.ask(request, timeout) : bound.call(request, timeout));
        }
        if (request instanceof Wire.Submit && key.followsLeader) {
            followLeaderIfBusy(binding, group);
        }
        return promiseOf(bound.send(group, request, timeout, isAsked));
    }

    private void followLeaderIfBusy(Binding binding, String group) {
        if (recentRequests.isEmpty()) {
            loop.after(BUSY_PERIOD, recentRequests::clear);
        }
        if (recentRequests.merge(group, 1, Integer::sum) == BUSY_REQUESTS) {
            // Without an answer, the current member goes on forwarding.
            send(binding, new Wire.Locate(group), attemptTimeout(), false).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok<Wire>(Wire.Located(var leader))) {
                    leader.ifPresent(id -> client.prefer(group, id));
                }
            });
        }
    }

    private Promise<Wire> promiseOf(CompletableFuture<Outcome<Wire>> call) {
        var reply = new Promise<Wire>();
        var unused = call.thenAccept(reply::complete).exceptionally(ClientLoop::report);
        return reply;
    }

    @Override
    public void close() {
        synchronized (OPEN) {
            if (--users > 0) {
                return;
            }
            OPEN.remove(key);
        }
        bridge.end(RaftProblem.CLIENT_CLOSED.problem("the client has been closed"));
        loop.release();
        client.close();
    }
}
