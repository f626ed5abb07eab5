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
import dev.gyre.core.codec.TrustedJson;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.net.NetClientCall.Attempt;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * A client of a cluster's service. It sends to one node at a time, and moves to another when that node is down, is
 * frozen, or says that it cannot serve. A host name stands for all of its IP addresses.
 *
 * <pre>{@code
 * try (var client = NetClient.to("localhost:7000,localhost:7001,localhost:7002", Msg.class)) {
 *     var outcome = client.call(new Put("a", 1), Duration.ofSeconds(5)).get();
 * }
 * }</pre>
 *
 * <p>A request is sent only to a node that has just answered something; if necessary, the client probes the node first.
 * A request that is refused with {@link ErrorCode#TEMPORARILY_UNAVAILABLE} is retried at another node until its timeout.
 * If the text of the refusal begins with {@code n1 leads}, as Raft's refusals do, the client moves to {@code n1}. A
 * request that may have been carried out is repeated by {@link #ask}, and never by {@link #call}.
 *
 * <p>This class is thread-safe. Futures are completed on the client's own thread, which callbacks must not block.
 * Requests that are in progress at the same time may be carried out in any order.
 *
 * @param <M> the payloads of requests and replies
 */
public final class NetClient<M> implements AutoCloseable {
    /** Beyond this many waiting calls, new ones fail at once: a cluster that is down must not fill the memory. */
    public static final int MAX_CALLS = 1 << 16;

    /** The pause before a refused request is retried. An election takes a few of these. */
    private static final long PAUSE_MILLIS = 50;

    /** A silent connection is replaced after this many attempt timeouts, in case the connection is what is broken. */
    private static final int PROBE_TIMEOUT_FACTOR = 3;

    private static final long END_SECONDS = 1;
    private static final String CLOSED = "this client is closed";

    /** The refusal of a node that knows the leader. */
    private static final Pattern LEADER = Pattern.compile("(\\S+) leads\\b.*", Pattern.DOTALL);

    private final PayloadTypes<M> types;
    private final Duration attemptTimeout;
    private final EventLoopGroup thread;
    private final EventLoop loop;
    private final NetClientRouter<M> router;
    private final Set<NetClientCall<M>> unfinished = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** The calls that wait for a responsive node. For the event loop. */
    private final SequencedSet<NetClientCall<M>> unsent = new LinkedHashSet<>();

    NetClient(List<Address> nodes, HostResolver names, PayloadTypes<M> types, NetClientOptions options) {
        this.types = types;
        this.attemptTimeout = options.attemptTimeout();
        this.thread = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("gyre-client", true), NioIoHandler.newFactory());
        this.loop = thread.next();
        var setting = new NetClientConnection.Setting(
                loop, options.credentials(), attemptTimeout.multipliedBy(PROBE_TIMEOUT_FACTOR));
        var events = new ConnectionEvents();
        this.router = new NetClientRouter<>(
                nodes,
                names,
                loop,
                attemptTimeout.dividedBy(2),
                (address, ip) -> new NetClientConnection<>(address, ip, setting, events),
                this::sendUnsent);
    }

    /**
     * Returns a client without TLS or credentials. It connects at its first call.
     *
     * @param addresses some or, better, all nodes of the cluster, as {@code host:port,host:port}
     * @param payloads the sealed interface of the service's payloads
     * @throws IllegalArgumentException if an address is malformed
     */
    public static <M> NetClient<M> to(String addresses, Class<M> payloads) {
        return to(addresses, payloads, NetClientOptions.DEFAULT);
    }

    /**
     * Returns a client that uses TLS. Each node's certificate must name the host by which it is addressed.
     *
     * @param authorities a PEM file with the certificates of the trusted authorities
     * @throws IllegalArgumentException if an address is malformed, or the file cannot be used
     */
    public static <M> NetClient<M> to(String addresses, Class<M> payloads, Path authorities) {
        return to(
                addresses,
                payloads,
                NetClientOptions.DEFAULT.withCredentials(ClientCredentials.NONE.trusting(authorities)));
    }

    /**
     * Returns a client with the given credentials and timeouts. It connects at its first call.
     *
     * @param addresses some or, better, all nodes of the cluster, as {@code host:port,host:port}
     * @param payloads the sealed interface of the service's payloads
     * @throws IllegalArgumentException if an address is malformed
     */
    public static <M> NetClient<M> to(String addresses, Class<M> payloads, NetClientOptions options) {
        var nodes = Arrays.stream(addresses.split(",", -1))
                .map(each -> parseAddress(each.strip()))
                .toList();
        return new NetClient<>(
                nodes, new HostResolver(), PayloadTypes.of(payloads).requireWire(), options);
    }

    private static Address parseAddress(String text) {
        if (text.contains("/") || text.contains("=")) {
            throw new IllegalArgumentException("the address of a node is host:port, without a scheme or a node id,"
                    + " such as localhost:7000, but was \"" + text + "\"");
        }
        return Address.parse(text);
    }

    /**
     * Sends a request that must be carried out at most once. The future never fails. Its outcome is
     *
     * <ul>
     *   <li>the service's reply or error, if one arrives in time;
     *   <li>{@link Outcome.Failed} with {@link ErrorCode#TEMPORARILY_UNAVAILABLE} if no node could serve in time;
     *   <li>{@link Outcome.Failed} with {@link ErrorCode#UNAUTHENTICATED} or {@link ErrorCode#PERMISSION_DENIED}, at
     *       once, if a node rejects the client's credentials;
     *   <li>{@link Outcome.Failed} with {@link ErrorCode#MALFORMED_REQUEST}, at once, if the request exceeds 8 MiB;
     *   <li>{@link Outcome.Unknown} if the request was sent, and the timeout passed or the connection broke before the
     *       reply. Later requests then go to another node.
     * </ul>
     *
     * @param timeout how long to wait in total; must be positive
     * @throws IllegalArgumentException if the request is not one of the service's payloads, or cannot be serialized
     */
    public CompletableFuture<Outcome<M>> call(M request, Duration timeout) {
        return start(request, timeout, false);
    }

    /**
     * Sends a request that may be carried out more than once, such as a read. In contrast to {@link #call}, it is
     * repeated when the connection breaks, when the node answers with {@link ErrorCode#TIMEOUT} or
     * {@link ErrorCode#CRASH}, and when no reply arrives within the {@linkplain NetClientOptions#withAttemptTimeout
     * attempt timeout}. Other errors, including the service's own, are returned at once; they describe one attempt only.
     * An abandoned attempt may still be carried out after the future has completed.
     *
     * @param timeout how long to wait in total; must be positive
     * @throws IllegalArgumentException if the request is not one of the service's payloads, or cannot be serialized
     */
    public CompletableFuture<Outcome<M>> ask(M request, Duration timeout) {
        return start(request, timeout, true);
    }

    private CompletableFuture<Outcome<M>> start(M request, Duration timeout, boolean isRepeatable) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("the timeout of a call must be positive, but was " + timeout);
        }
        var type = types.of(request).name();
        var json = serialize(request);
        if (json.length + NetClientConnection.MAX_ID_BYTES > ClientLineHandler.MAX_BYTES) {
            return failed(
                    ErrorCode.MALFORMED_REQUEST,
                    "the \"" + type + "\" request is too large: it has " + json.length
                            + " bytes as JSON, and a node accepts lines of at most " + ClientLineHandler.MAX_BYTES);
        }
        if (unfinished.size() >= MAX_CALLS) {
            return failed(ErrorCode.TEMPORARILY_UNAVAILABLE, MAX_CALLS + " calls of this client are already waiting");
        }
        var half = timeout.dividedBy(2).plusNanos(1); // leaves time for a second attempt
        var call = new NetClientCall<M>(json, isRepeatable, half.compareTo(attemptTimeout) < 0 ? half : attemptTimeout);
        unfinished.add(call);
        if (isClosed.get()) {
            unfinished.remove(call);
            return failed(ErrorCode.TEMPORARILY_UNAVAILABLE, CLOSED);
        }
        try {
            loop.execute(() -> {
                var expiry = loop.schedule(() -> expire(call), nanos(timeout), TimeUnit.NANOSECONDS);
                var unused = call.answer.thenRun(() -> expiry.cancel(false));
                send(call);
            });
        } catch (RejectedExecutionException e) {
            return failed(ErrorCode.TEMPORARILY_UNAVAILABLE, CLOSED);
        }
        return call.answer.copy();
    }

    private static long nanos(Duration time) {
        return TimeUnit.NANOSECONDS.convert(time); // saturates, unlike toNanos
    }

    private byte[] serialize(M request) {
        var type = types.of(request);
        try {
            return TrustedJson.write(ByteArrayOutputStream::new, out -> {
                        out.writeStartObject();
                        out.writeStringField("type", type.name());
                        TrustedJson.writeFields(type, request, out);
                        out.writeEndObject();
                    })
                    .toByteArray();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the \"" + type.name() + "\" request cannot be serialized: " + TrustedJson.explain(e), e);
        }
    }

    private CompletableFuture<Outcome<M>> failed(ErrorCode code, String text) {
        return CompletableFuture.completedFuture(new Outcome.Failed<>(new RpcError(code, text)));
    }

    private void send(NetClientCall<M> call) {
        if (!call.answer.isDone()) {
            unsent.add(call);
            sendUnsent();
        }
    }

    private void sendLater(NetClientCall<M> call) {
        var unused = loop.schedule(() -> send(call), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sendUnsent() {
        while (!unsent.isEmpty() && !isClosed.get()) {
            var connection = router.find();
            if (connection.isEmpty()) {
                return;
            }
            var call = unsent.removeFirst();
            var attempt = connection.get().send(call);
            call.sent(
                    attempt,
                    call.isRepeatable()
                            ? loop.schedule(() -> timedOut(attempt), nanos(call.attemptTimeout()), TimeUnit.NANOSECONDS)
                            : null);
        }
    }

    private void timedOut(Attempt<M> attempt) {
        attempt.call().attemptTimedOut();
        router.leave(attempt.connection());
        send(attempt.call());
    }

    private void expire(NetClientCall<M> call) {
        var outcome = call.outcomeWithoutAnswer(router.describeFailures());
        call.openAttempts().forEach(attempt -> router.leave(attempt.connection()));
        finish(call, outcome);
    }

    private void finish(NetClientCall<M> call, Outcome<M> outcome) {
        unsent.remove(call);
        unfinished.remove(call);
        for (var attempt : call.openAttempts()) {
            var unused = call.ended(attempt);
            attempt.connection().abandon(attempt);
        }
        call.answer.complete(outcome);
    }

    /** Closes the client. The outcome of calls that were sent and have not been answered is unknown. */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        loop.execute(() -> {
            List.copyOf(unfinished).forEach(call -> finish(call, call.outcomeWithoutAnswer(CLOSED)));
            router.close();
        });
        var ended = thread.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            ended.awaitUninterruptibly();
        }
    }

    private final class ConnectionEvents implements NetClientConnection.Listener<M> {
        @Override
        public void responsive(NetClientConnection<M> connection) {
            router.responsive(connection);
        }

        @Override
        public void closed(NetClientConnection<M> connection, String reason, boolean wasInUse) {
            if (wasInUse && !isClosed.get()) {
                router.failed(connection, reason);
            }
        }

        @Override
        public void rejected(NetClientConnection<M> connection, RpcError error) {
            for (var call : List.copyOf(unsent)) {
                var otherwise = call.outcomeWithoutAnswer(error.text());
                finish(call, otherwise instanceof Outcome.Unknown ? new Outcome.Unknown<>(error) : Outcome.of(error));
            }
        }

        @Override
        public void lost(Attempt<M> attempt, String reason) {
            inDoubt(attempt, new RpcError(ErrorCode.TIMEOUT, reason));
        }

        @Override
        public void answered(Attempt<M> attempt, JsonNode body) {
            Outcome<M> outcome;
            try {
                outcome = parse(body);
            } catch (MalformedPayload | JsonProcessingException | IllegalArgumentException e) {
                var error = new RpcError(ErrorCode.CRASH, "the reply is unreadable: " + e.getMessage());
                finish(attempt.call(), new Outcome.Unknown<>(error));
                return;
            }
            if (outcome instanceof Outcome.Failed<M>(var error)
                    && error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE)) {
                refused(attempt, error.text());
            } else if (outcome instanceof Outcome.Unknown<M>(var error)
                    && (error.code().equals(ErrorCode.TIMEOUT) || error.code().equals(ErrorCode.CRASH))) {
                router.leave(attempt.connection()); // it may be cut off from the other nodes
                inDoubt(attempt, error);
            } else {
                finish(attempt.call(), outcome);
            }
        }

        private Outcome<M> parse(JsonNode body) throws MalformedPayload, JsonProcessingException {
            var type = body.path("type").asText();
            return type.equals(ErrorBody.TYPE)
                    ? Outcome.of(Json.MAPPER.treeToValue(body, ErrorBody.class).toError())
                    : new Outcome.Ok<>(types.convert(type, body));
        }

        private void inDoubt(Attempt<M> attempt, RpcError error) {
            var call = attempt.call();
            call.mayHaveHappened(error);
            if (!call.isRepeatable()) {
                finish(call, new Outcome.Unknown<>(error));
            } else if (call.ended(attempt)) {
                sendLater(call);
            }
        }

        private void refused(Attempt<M> attempt, String text) {
            var call = attempt.call();
            call.refused(text);
            if (!call.ended(attempt)) {
                return;
            }
            var leader = LEADER.matcher(text);
            if (!leader.matches()) {
                router.leave(attempt.connection());
                sendLater(call);
                return;
            }
            router.redirect(attempt.connection(), leader.group(1));
            if (call.mayRedirectAtOnce()) {
                send(call);
            } else {
                sendLater(call);
            }
        }
    }
}
