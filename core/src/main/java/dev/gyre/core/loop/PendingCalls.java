package dev.gyre.core.loop;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.IdCounter;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Timer;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.MessageTooLarge;
import dev.gyre.core.codec.PayloadTypes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** The calls of a node that are waiting for replies. Each call ends with its reply or its timeout. */
final class PendingCalls {
    /** Further calls fail immediately, so that a peer that is down cannot fill the heap. */
    static final int MAX_WAITING = 1 << 18;

    private final NodeLoop node;
    private final IdCounter ids;
    private final Map<Long, Call<?>> waiting = new HashMap<>();

    PendingCalls(NodeLoop node, IdCounter ids) {
        this.node = node;
        this.ids = ids;
    }

    <M> Promise<M> call(String dest, M payload, Duration timeout, PayloadTypes<M> types) {
        if (waiting.size() >= MAX_WAITING) {
            return Promise.of(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    NodeProblem.NODE_OVERLOADED.problem(
                            node.nodeId + " already has " + MAX_WAITING + " calls waiting for replies"))));
        }
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout of a call must be positive, but was " + timeout);
        }
        long id = ids.next();
        try {
            node.port.send(dest, OptionalLong.of(id), OptionalLong.empty(), payload, types);
        } catch (MessageTooLarge e) {
            return Promise.of(Outcome.of(new RpcError(ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage()))));
        }
        var timer = node.timers.after(timeout, () -> expire(id, timeout));
        var call = new Call<>(dest, types, timer, Promise.fallible(new Promise<M>()));
        waiting.put(id, call);
        return call.promise;
    }

    private void expire(long id, Duration timeout) {
        var call = waiting.remove(id);
        if (call != null) {
            node.observer.callExpired(call.dest, id);
            finish(
                    call,
                    new Outcome.Unknown<>(new RpcError(
                            ErrorCode.TIMEOUT, call.dest + " did not reply within " + timeout.toMillis() + " ms")));
        }
    }

    void complete(IncomingMessage reply, Principal sender) {
        long id = reply.inReplyTo().orElseThrow();
        var call = waiting.get(id);
        if (call == null) {
            var reason = id > 0 && id <= ids.last() ? " is no longer waiting" : " was never sent";
            node.rejections.lateReply(reply.where(), reply.src(), "dropped a reply: request " + id + reason);
        } else if (!call.dest.equals(reply.src())
                || !(sender instanceof Principal.Peer || node.access.isClient(call.dest))) {
            node.rejections.warn(
                    reply.where(), reply.src(), "dropped a reply: request " + id + " went to " + call.dest);
        } else {
            waiting.remove(id);
            call.timer.cancel();
            complete(call, reply);
        }
    }

    private <M> void complete(Call<M> call, IncomingMessage reply) {
        Outcome<M> outcome;
        try {
            outcome = reply.type().equals(ErrorBody.TYPE)
                    ? Outcome.of(reply.error().toError())
                    : new Outcome.Ok<>(reply.payload(call.types));
        } catch (MalformedPayload e) {
            node.rejections.warn(reply.where(), reply.src(), "a reply is malformed", String.valueOf(e.getMessage()));
            node.port.refused(reply, ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage()));
            outcome = new Outcome.Unknown<>(
                    new RpcError(ErrorCode.CRASH, "the reply of " + reply.src() + " is unreadable: " + e.getMessage()));
        }
        finish(call, outcome);
    }

    private <M> void finish(Call<M> call, Outcome<M> outcome) {
        node.scopes.host.guard(call.promise::complete, outcome);
    }

    private record Call<M>(String dest, PayloadTypes<M> types, Timer timer, Promise<M> promise) {}
}
