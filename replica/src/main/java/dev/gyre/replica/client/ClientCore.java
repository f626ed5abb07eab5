package dev.gyre.replica.client;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.group.Promises;
import dev.gyre.replica.Indexed;
import dev.gyre.replica.Published;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Codecs;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The requests of one client, with the conversion between the application's values and the protocol. Unless a method
 * says otherwise, it must be called on the transport's thread.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 */
public final class ClientCore<C, R> {
    /** The time after which a client gives up, unless the application chooses another: enough for many failovers. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** The time for which a member lets a watch wait. */
    private static final Duration WATCH_WAIT = Duration.ofSeconds(5);

    /** The time for which a reply waits for the types of the members: enough to try several. */
    public static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(5);

    /** The time for which a client tries to close its session. */
    public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** The next events of a watch, which are complete up to {@code index}. */
    public record Page<R>(long identity, long index, List<Published<R>> events) {}

    /** A request for a page, which is retried until it is cancelled. */
    public record Poll<R>(Promise<Page<R>> page, Runnable cancel) {}

    private final Transport transport;
    private final String group;
    private final Codecs<C, R> codecs;
    private final SessionMonitor monitor;
    private final Commands commands;
    private final Queries queries;

    /** The unfinished requests other than commands, whose retries must end when the client is closed. */
    private final Set<Exchange> exchanges = new LinkedHashSet<>();

    private Promise<?> description = Promises.ok(true);
    private long nextWarningNanos;
    private boolean isClosed;

    /** @param group the name of the group in requests */
    public ClientCore(Transport transport, String group, Codecs<C, R> codecs) {
        this.transport = transport;
        this.group = group;
        this.codecs = codecs;
        nextWarningNanos = transport.nowNanos();
        monitor = new SessionMonitor(transport);
        commands = new Commands(transport, group, monitor);
        queries = new Queries(transport, group, this::start);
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

    public Transport transport() {
        return transport;
    }

    /** Encodes a command, on any thread. */
    public byte[] encode(C command) {
        return codecs.encodeCommand(command);
    }

    /** Decodes the reply to a command, on any thread. */
    public Outcome<R> decode(Answer.Applied applied) {
        return readable(() -> codecs.decodeReply(applied.reply()));
    }

    /** Decodes the reply to a query, on any thread. */
    public Outcome<Indexed<R>> decodeIndexed(Answer.Applied applied) {
        return decode(applied).map(value -> new Indexed<>(applied.index(), value));
    }

    private static <T> Outcome<T> readable(Supplier<T> decoder) {
        try {
            return new Outcome.Ok<>(decoder.get());
        } catch (RuntimeException e) {
            if (e instanceof RpcError error && error.problem().is(RaftProblem.REPLY_FIELD_IGNORED)) {
                return Outcome.of(error);
            }
            return Outcome.of(new RpcError(ErrorCode.CRASH, "this client cannot read the reply: " + e.getMessage()));
        }
    }

    /** Returns whether a reply was refused for a component that seems renamed, which {@link #learnReplies} may disprove. */
    public static boolean seemsRenamed(Outcome<?> decoded) {
        return decoded instanceof Outcome.Unknown<?>(var error)
                && error.problem().is(RaftProblem.REPLY_FIELD_IGNORED);
    }

    /** Asks the members for the types of their replies. Calls share a request that is under way. */
    public Promise<?> learnReplies() {
        if (description.isDone()) {
            var request = Exchange.within(transport, new Wire.Describe(group), DESCRIBE_TIMEOUT, transport.nowNanos());
            description = start(request).then(outcome -> {
                if (outcome instanceof Outcome.Ok<Wire>(Wire.Described(var programs))) {
                    codecs.replyFields().ifPresent(fields -> fields.learn(programs));
                }
                return Promises.ok(true); // without an answer, the reply stays refused
            });
        }
        return description;
    }

    /** Decodes a reply, and does so again after {@link #learnReplies} if a component seems renamed. */
    private <T> Promise<T> decoded(Supplier<Outcome<T>> decoder) {
        var outcome = decoder.get();
        return seemsRenamed(outcome) ? learnReplies().then(done -> Promise.of(decoder.get())) : Promise.of(outcome);
    }

    public void submit(Submission submission) {
        commands.submit(submission);
    }

    public Promise<R> submit(byte[] command, Duration timeout) {
        return submit(command, timeout, outcome -> {});
    }

    /** Submits a command, and shows its outcome to {@code observer} before the promise gets it. */
    public Promise<R> submit(byte[] command, Duration timeout, Consumer<Outcome<?>> observer) {
        return promise(commands::submit, command, timeout, this::decode, observer);
    }

    public void query(Submission query) {
        queries.submit(query);
    }

    public Promise<Indexed<R>> query(byte[] command, Duration timeout) {
        return query(command, timeout, outcome -> {});
    }

    /** Submits a query, and shows its outcome to {@code observer} before the promise gets it. */
    public Promise<Indexed<R>> query(byte[] command, Duration timeout, Consumer<Outcome<?>> observer) {
        return promise(
                queries::submit,
                command,
                timeout,
                this::decodeIndexed,
                outcome -> observer.accept(outcome.map(Indexed::value)));
    }

    private <T> Promise<T> promise(
            Consumer<Submission> sender,
            byte[] command,
            Duration timeout,
            Function<Answer.Applied, Outcome<T>> decoder,
            Consumer<? super Outcome<T>> observer) {
        var reply = Promise.fallible(new Promise<T>());
        sender.accept(new Submission(command, timeout) {
            @Override
            protected void completed(Outcome<Answer.Applied> outcome) {
                // The application's callback may submit further commands, or throw.
                transport.soon(() -> {
                    var result = outcome.flatMap(decoder);
                    if (seemsRenamed(result)) {
                        learnReplies().whenDone(done -> reply.complete(outcome.flatMap(decoder)));
                    } else {
                        observer.accept(result);
                        reply.complete(result);
                    }
                });
            }
        });
        return reply;
    }

    /** Returns the monitor of this client's sessions, on any thread. */
    public SessionMonitor monitor() {
        return monitor;
    }

    /** Returns a promise of the index of the latest command. */
    public Promise<Long> index(Duration timeout) {
        var request = new Wire.Watch(group, "", OptionalLong.empty(), false);
        return convert(
                start(Exchange.within(transport, request, timeout, transport.nowNanos())),
                reply -> pageIn(reply).index());
    }

    /**
     * Requests the next page of a watch.
     *
     * @param identity that of the previous page, or 0 for the first
     */
    public Poll<R> poll(String prefix, long after, long identity) {
        var request = new Wire.Watch(group, prefix, OptionalLong.of(after), identity == 0);
        var exchange = Exchange.repeating(
                transport, request, transport.attemptTimeout().plus(WATCH_WAIT));
        var page = Promises.andThen(convert(start(exchange), this::pageIn), next -> {
            if (identity != 0 && next.identity != 0 && next.identity != identity) {
                throw RpcError.definite(
                        ReplicaProtocol.EVENTS_DISCARDED,
                        "cannot watch from index " + after
                                + ": the group was created anew. Read its state and watch from there");
            }
            return Promises.ok(new Page<>(Math.max(identity, next.identity), next.index, next.events));
        });
        return new Poll<>(page, () -> exchange.abandon(new RpcError(ErrorCode.ABORT, "the watch has been closed")));
    }

    /** Closes the session and stops all retries. The caller has to fail the requests that are still unanswered. */
    public Promise<?> close() {
        isClosed = true;
        exchanges.forEach(Exchange::stop);
        exchanges.clear();
        return commands.close(CLOSE_TIMEOUT);
    }

    private Promise<Wire> start(Exchange exchange) {
        if (isClosed) {
            exchange.stop();
        } else {
            exchanges.add(exchange);
        }
        exchange.warnOnlyIf(this::takeWarning);
        var reply = exchange.start();
        reply.whenDone(outcome -> exchanges.remove(exchange));
        return reply;
    }

    /** Limits the rate of warnings, because an outage affects all watches of a client, which may be thousands. */
    private boolean takeWarning() {
        long nowNanos = transport.nowNanos();
        boolean isDue = nowNanos - nextWarningNanos >= 0;
        if (isDue) {
            nextWarningNanos = nowNanos + Exchange.WARNING_NANOS;
        }
        return isDue;
    }

    private <T> Promise<T> convert(Promise<Wire> reply, Function<Wire, T> converter) {
        return reply.then(outcome -> decoded(() -> outcome.flatMap(message ->
                message instanceof Wire.Answers(var answers) && answers.getFirst() instanceof Answer.Refused refused
                        ? Outcome.of(refused.toError())
                        : readable(() -> converter.apply(message)))));
    }

    private Page<R> pageIn(Wire message) {
        var page = (Wire.Events) message;
        var events = page.events().stream()
                .map(each -> new Published<>(each.index(), each.topic(), codecs.decodeReply(each.event())))
                .toList();
        return new Page<>(page.identity(), page.index(), events);
    }
}
