package dev.gyre.net;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Calls the service of a cluster from elsewhere. It speaks with one node at a time: with the next one, when that one is gone, does not answer, or says that it cannot
 * serve now.
 *
 * <pre>{@code
 * try (var client = NetClient.to("localhost:7000,localhost:7001,localhost:7002", Msg.class)) {
 *     var outcome = client.call(new Put("a", 1), Duration.ofSeconds(2)).get();
 * }
 * }</pre>
 *
 * <p>A node that refuses with {@link ErrorCode#TEMPORARILY_UNAVAILABLE} may name the one to ask: when its text begins with {@code n1 leads}, as that of Raft's refusals does, the client goes on
 * there, and stays.
 *
 * <p>What has surely not happened is asked again, until its time is over. What may have happened never is: its outcome is unknown, and whoever called decides. For
 * any thread; futures are completed on one of the client's own, which must not be blocked.
 *
 * @param <M> the payloads, requests and replies
 */
public final class NetClient<M> implements AutoCloseable {
    /** Beyond this many waiting calls, new ones fail at once: a cluster that is down must not fill the memory. */
    public static final int MAX_CALLS = 1 << 16;

    /** After a node has said that it cannot serve, or none was there: an election takes a few of these. */
    private static final long PAUSE_MILLIS = 50;

    private static final long END_SECONDS = 1;

    /** What a node says that does not lead. */
    private static final Pattern LEADER = Pattern.compile("(\\S+) leads\\b.*", Pattern.DOTALL);

    private final PayloadTypes<M> types;
    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("gyre-client", true), NioIoHandler.newFactory());
    private final EventLoop loop = thread.next();
    private final HostResolver names = new HostResolver();
    private final List<NetClientConnection<M>> routes;
    private final Set<NetClientCall<M>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;
    /** Belongs to the event loop, as what follows. */
    private int preferred;

    private NetClient(List<Address> nodes, PayloadTypes<M> types, Optional<SslContext> tls) {
        this.types = types;
        this.routes = nodes.stream()
                .map(node -> new NetClientConnection<>(node, names, loop, this, tls))
                .toList();
    }

    /**
     * A client of these nodes; it connects at its first call.
     *
     * @param addresses of some nodes of the cluster, better of all, as {@code host:port,host:port}
     * @param payloads the sealed interface of the service's payloads
     */
    public static <M> NetClient<M> to(String addresses, Class<M> payloads) {
        return to(addresses, payloads, Optional.empty());
    }

    /**
     * As {@link #to(String, Class)}, over TLS: each node has to have a certificate for the host that it is called at.
     *
     * @param authorities a file of PEM with the certificates of those whose signature is accepted
     * @throws IllegalArgumentException when that is no such file
     */
    public static <M> NetClient<M> to(String addresses, Class<M> payloads, Path authorities) {
        return to(addresses, payloads, Optional.of(TlsContexts.trusting(authorities)));
    }

    private static <M> NetClient<M> to(String addresses, Class<M> payloads, Optional<SslContext> tls) {
        var nodes = Arrays.stream(addresses.split(",", -1))
                .map(each -> Address.parse(each.strip()))
                .toList();
        return new NetClient<>(nodes, PayloadTypes.of(payloads).requireWire(), tls);
    }

    /**
     * Sends a request, and promises its outcome: the reply's payload, or why there is none. The future never fails. Its outcome is
     *
     * <ul>
     *   <li>failed, with {@link ErrorCode#TEMPORARILY_UNAVAILABLE}: no node could serve in time; it has not happened
     *   <li>unknown: no reply came in time, or the connection broke before it; it may have happened
     *   <li>else what the service has replied, an error included
     * </ul>
     *
     * @param timeout how long to wait, above zero
     * @throws IllegalArgumentException when the payload is none of the service's
     */
    public CompletableFuture<Outcome<M>> call(M request, Duration timeout) {
        return call(request, timeout, false);
    }

    /** As {@link #call}, for a request that changes nothing, or may happen twice: it is also asked again when nobody knows whether it has happened. An error of the service is then the answer to the last attempt only. */
    public CompletableFuture<Outcome<M>> ask(M request, Duration timeout) {
        return call(request, timeout, true);
    }

    private CompletableFuture<Outcome<M>> call(M request, Duration timeout, boolean isRepeatable) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("a call's time-out is above zero, not " + timeout);
        }
        var type = types.of(request).name();
        if (waiting.size() >= MAX_CALLS || isClosed) {
            return CompletableFuture.completedFuture(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    isClosed ? "this client is closed" : MAX_CALLS + " calls of this client wait already")));
        }
        var call = new NetClientCall<>(type, request, isRepeatable);
        waiting.add(call);
        loop.execute(() -> send(call));
        var expiry = loop.schedule(() -> expire(call), timeout.toNanos(), TimeUnit.NANOSECONDS);
        return call.answer.whenComplete((outcome, cancelled) -> {
            waiting.remove(call);
            expiry.cancel(false);
        });
    }

    private void send(NetClientCall<M> call) {
        if (isClosed) {
            call.expire();
        } else if (!call.answer.isDone()) {
            routes.get(preferred).send(call);
        }
    }

    private void sendLater(NetClientCall<M> call) {
        var unused = loop.schedule(() -> send(call), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void expire(NetClientCall<M> call) {
        if (!call.answer.isDone()) {
            call.expire();
            routes.forEach(route -> {
                if (route.forget(call)) {
                    avoid(route);
                }
            });
        }
    }

    /** What comes next goes to another node. */
    private void avoid(NetClientConnection<M> route) {
        if (routes.get(preferred).equals(route)) {
            preferred = (preferred + 1) % routes.size();
        }
    }

    /** What comes next goes to the node of this name, or if it is not known yet which that is, to another than the one that has named it. */
    private void prefer(String leader, NetClientConnection<M> namedBy) {
        avoid(namedBy);
        for (int i = 0; i < routes.size(); i++) {
            if (routes.get(i).nodeId().equals(leader)) {
                preferred = i;
            }
        }
    }

    /** Ends the client. The outcome of calls that were sent and not answered is unknown. */
    @Override
    public void close() {
        isClosed = true;
        loop.submit(() -> {
                    routes.forEach(NetClientConnection::close);
                    List.copyOf(waiting).forEach(NetClientCall::expire);
                })
                .awaitUninterruptibly();
        thread.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
        names.close();
    }

    /** A call was never sent to a node, for this reason. */
    void unsent(NetClientConnection<M> route, NetClientCall<M> call, String reason) {
        call.notDone(reason);
        avoid(route);
        if (preferred == 0) {
            sendLater(call); // a round is over, and nobody was there
        } else {
            send(call);
        }
    }

    /** A call was sent to a node, and the connection is no more. */
    void lost(NetClientConnection<M> route, NetClientCall<M> call, String reason) {
        avoid(route);
        if (call.lost(reason)) {
            send(call);
        }
    }

    void answered(NetClientConnection<M> route, NetClientCall<M> call, JsonNode body) {
        var outcome = outcome(body);
        if (outcome instanceof Outcome.Failed<M>(var error) && error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE)) {
            refused(route, call, error.text());
        } else if (outcome instanceof Outcome.Unknown<M>(var error) && call.isRepeatable()) {
            call.lost(error.text());
            sendLater(call);
        } else {
            call.answer.complete(outcome);
        }
    }

    private void refused(NetClientConnection<M> route, NetClientCall<M> call, String text) {
        call.notDone(text);
        var leader = LEADER.matcher(text);
        if (!leader.matches()) {
            avoid(route);
            sendLater(call);
            return;
        }
        prefer(leader.group(1), route);
        if (call.mayGoOnAtOnce()) {
            send(call);
        } else {
            sendLater(call); // they may name each other while the lead changes
        }
    }

    private Outcome<M> outcome(JsonNode body) {
        try {
            var type = body.path("type").asText();
            return type.equals(ErrorBody.TYPE)
                    ? Outcome.of(Json.MAPPER.treeToValue(body, ErrorBody.class).toError())
                    : new Outcome.Ok<>(types.convert(type, body));
        } catch (MalformedPayload | JsonProcessingException e) {
            return new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, "the reply is unreadable: " + e.getMessage()));
        }
    }
}
