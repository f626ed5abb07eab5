package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The calls of the application around a node, which is a client without a connection. Payloads are passed by reference. For any thread. */
final class InProcessCalls<M> {
    /** The id of the application, for its own node alone. */
    static final String CLIENT = "c0";

    /** Beyond this many waiting calls, new ones fail at once: a service that does not answer must not fill the memory. */
    private static final int MAX_CALLS = 1 << 16;

    private final String nodeId;
    private final PayloadTypes<M> types;
    private final InboundSink intake;
    private final ReadThrottle unbounded = new ReadThrottle(null);
    private final AtomicLong lastCall = new AtomicLong();
    private final Map<Long, CompletableFuture<Outcome<M>>> waiting = new ConcurrentHashMap<>();

    InProcessCalls(String nodeId, PayloadTypes<M> types, InboundSink intake) {
        this.nodeId = nodeId;
        this.types = types;
        this.intake = intake;
    }

    CompletableFuture<Outcome<M>> call(M payload, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("a call's time-out is above zero, not " + timeout);
        }
        var type = types.of(payload).name();
        long number = lastCall.incrementAndGet();
        var answer = new CompletableFuture<Outcome<M>>();
        waiting.put(number, answer);
        var message = new OwnMessage(nodeId, type, OptionalLong.of(number), payload);
        if (waiting.size() > MAX_CALLS) {
            var text = MAX_CALLS + " calls are already waiting for " + nodeId;
            answer.complete(Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, text)));
        } else if (!intake.offer(new InboundMessage(message, 0, unbounded))) {
            answer.complete(Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, intake.refusal(nodeId))));
        }
        var late = new RpcError(ErrorCode.TIMEOUT, nodeId + " did not reply within " + timeout.toMillis() + " ms");
        return answer.completeOnTimeout(new Outcome.Unknown<>(late), timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((outcome, cancelled) -> waiting.remove(number));
    }

    /** On the node's thread: it has sent something to the application. */
    void answered(OptionalLong inReplyTo, String type, Object payload) {
        var answer = inReplyTo.isPresent() ? waiting.get(inReplyTo.getAsLong()) : null;
        if (answer != null) {
            answer.complete(outcome(type, payload));
        }
    }

    private Outcome<M> outcome(String type, Object payload) {
        if (payload instanceof ErrorBody error) {
            return Outcome.of(error.toError());
        }
        try {
            return new Outcome.Ok<>(types.take(type, payload));
        } catch (MalformedPayload e) {
            return new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, "the reply is unreadable: " + e.getMessage()));
        }
    }

    /** The node has ended: nobody answers any more. */
    void end() {
        var gone = new RpcError(ErrorCode.TIMEOUT, nodeId + " has ended before it replied");
        waiting.values().forEach(answer -> answer.complete(new Outcome.Unknown<>(gone)));
    }

    /** A request of the application. */
    private record OwnMessage(String dest, String type, OptionalLong msgId, Object payload) implements IncomingMessage {
        @Override
        public String src() {
            return CLIENT;
        }

        /** The application has the node's files and memory anyway, so it has every client role. */
        @Override
        public Principal principal() {
            return Principal.Anonymous.TRUSTED;
        }

        @Override
        public OptionalLong inReplyTo() {
            return OptionalLong.empty();
        }

        @Override
        public ErrorBody error() throws MalformedPayload {
            return payload(ErrorBody.TYPES);
        }

        @Override
        public <P> P payload(PayloadTypes<P> wanted) throws MalformedPayload {
            return wanted.take(type, payload);
        }

        @Override
        public String where() {
            return "the application";
        }
    }
}
