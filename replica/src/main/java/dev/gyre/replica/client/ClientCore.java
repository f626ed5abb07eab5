package dev.gyre.replica.client;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.Published;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Codecs;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * The requests of one client, with the conversion between the application's values and the protocol.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 */
public final class ClientCore<C, R> {
    /** The time after which a client gives up, unless the application chooses another: enough for many failovers. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** The five seconds for which a member lets a watch wait, and the time of an ordinary attempt. */
    private static final Duration WATCH_TIMEOUT = Exchange.ATTEMPT_TIMEOUT.plusSeconds(5);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** The next events of a watch, which are complete up to {@code index}. */
    public record Page<R>(long index, List<Published<R>> events) {}

    /** A request for a page, which is retried until it is cancelled. */
    public record Poll<R>(Promise<Page<R>> page, Runnable cancel) {}

    private final Transport transport;
    private final Codecs<C, R> codecs;
    private final Session session;

    public ClientCore(Transport transport, Codecs<C, R> codecs) {
        this.transport = transport;
        this.codecs = codecs;
        session = new Session(transport);
    }

    /**
     * Checks the timeout of a request.
     *
     * @throws IllegalArgumentException if it is not positive
     */
    public static Duration requirePositive(Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("the timeout must be positive, but was " + timeout);
        }
        return timeout;
    }

    /** Encodes a command. Unlike the other methods, this may be called on any thread. */
    public Encoded encode(C command) {
        return Encoded.of(command, codecs.commands());
    }

    public Promise<R> submit(Encoded command, Duration timeout) {
        return convert(session.submit(command, timeout), this::replyIn);
    }

    public Promise<R> query(Encoded command, Duration timeout) {
        return convert(ask(new ReplicaProtocol.Query(command), timeout), this::replyIn);
    }

    /** Returns a promise of the index of the latest entry. */
    public Promise<Long> index(Duration timeout) {
        return convert(
                ask(new ReplicaProtocol.Watch("", OptionalLong.empty()), timeout),
                reply -> pageIn(reply).index());
    }

    public Poll<R> poll(String prefix, long after) {
        var request = new ReplicaProtocol.Watch(prefix, OptionalLong.of(after));
        var exchange = new Exchange(transport, () -> request, WATCH_TIMEOUT);
        return new Poll<>(
                convert(exchange.start(), this::pageIn),
                () -> exchange.abandon(new RpcError(ErrorCode.ABORT, "the watch has been closed")));
    }

    public Promise<?> closeSession() {
        return session.close(CLOSE_TIMEOUT);
    }

    private Promise<ReplicaProtocol> ask(ReplicaProtocol request, Duration timeout) {
        var exchange = new Exchange(transport, () -> request, Exchange.ATTEMPT_TIMEOUT);
        var cancelTimeout = transport.after(
                timeout,
                () -> exchange.abandon(new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        "no member has answered within " + timeout + ": " + exchange.lastError())));
        var reply = exchange.start();
        reply.whenDone(outcome -> cancelTimeout.run());
        return reply;
    }

    private static <T> Promise<T> convert(Promise<ReplicaProtocol> reply, Function<ReplicaProtocol, T> converter) {
        return reply.then(outcome -> Promise.of(outcome.flatMap(message -> {
            if (message instanceof ReplicaProtocol.Refused(int number, String text)) {
                var code = new ErrorCode(number);
                boolean isInDoubt = code.equals(ErrorCode.TIMEOUT) || code.equals(ErrorCode.CRASH);
                return Outcome.of(isInDoubt ? new RpcError(code, text) : RpcError.definite(code, text));
            }
            try {
                return new Outcome.Ok<>(converter.apply(message));
            } catch (IllegalArgumentException | ClassCastException e) {
                return Outcome.of(
                        new RpcError(ErrorCode.CRASH, "this client cannot read the reply: " + e.getMessage()));
            }
        })));
    }

    private R replyIn(ReplicaProtocol message) {
        return ((ReplicaProtocol.Applied) message).reply().decode(codecs.replies());
    }

    private Page<R> pageIn(ReplicaProtocol message) {
        var page = (ReplicaProtocol.WatchOk) message;
        var events = page.events().stream()
                .map(each ->
                        new Published<>(each.index(), each.topic(), each.event().decode(codecs.replies())))
                .toList();
        return new Page<>(page.index(), events);
    }
}
