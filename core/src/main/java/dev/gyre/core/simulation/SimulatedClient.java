package dev.gyre.core.simulation;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.IdCounter;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A client of a simulated cluster, created by {@link SimulationRun#client()}. Its messages have no latency. It reaches
 * every node that is running, unless the fault {@code clients} breaks its links. That happens only if the test names this
 * fault, or has {@linkplain SimulatedRole roles}.
 *
 * @param <M> the sealed interface of the requests and replies
 */
public final class SimulatedClient<M> implements SimulatedNetwork.Endpoint {
    private final String id;
    private final PayloadTypes<M> types;
    private final PendingWork pending;
    private final SimulatedNetwork network;
    private final RunLog log;
    private final IdCounter ids = new IdCounter();
    private final Map<Long, Call<M>> calls = new TreeMap<>();

    private record Call<M>(Promise<M> promise, PendingWork.Item item) {}

    SimulatedClient(String id, PayloadTypes<M> types, PendingWork pending, SimulatedNetwork network, RunLog log) {
        this.id = id;
        this.types = types;
        this.pending = pending;
        this.network = network;
        this.log = log;
        network.attach(id, this);
    }

    /** Returns the client's id, such as {@code c1}. */
    public String id() {
        return id;
    }

    /**
     * Sends a request to a node and returns a promise of its outcome. The request is not retried. If no reply arrives
     * in time, for example because the node is down, the outcome is {@link Outcome.Unknown}.
     *
     * @param timeout the virtual time to wait for the reply; must be positive
     * @throws IllegalArgumentException if {@code node} is unknown
     */
    public Promise<M> call(String node, M request, Duration timeout) {
        long msgId = ids.next();
        var type = types.of(request).name();
        var promise = new Promise<M>();
        promise.whenDone(outcome -> {
            log.totals().answered(type, outcome);
        });
        var item = pending.schedule(timeout.toNanos(), () -> "the call " + type + " from " + id + " to " + node, () -> {
            calls.remove(msgId);
            promise.complete(Outcome.of(
                    new RpcError(ErrorCode.TIMEOUT, node + " did not reply within " + timeout.toMillis() + " ms")));
        });
        calls.put(msgId, new Call<>(promise, item));
        network.send(new Letter(id, node, type, OptionalLong.of(msgId), OptionalLong.empty(), request));
        return promise;
    }

    /**
     * Works like {@link #call(String, Object, Duration)} for a request whose reply has a known class. A reply of another class
     * makes the outcome {@link Outcome.Unknown}.
     *
     * @since 0.5.0
     */
    public <R extends M> Promise<R> call(String node, M request, Class<R> replyType, Duration timeout) {
        return call(node, request, timeout).map(reply -> {
            if (!replyType.isInstance(reply)) {
                throw new RpcError(
                        ErrorCode.CRASH,
                        node + " replied with a " + reply.getClass().getSimpleName() + " instead of a "
                                + replyType.getSimpleName());
            }
            return replyType.cast(reply);
        });
    }

    @Override
    public void receive(Letter letter) {
        var call =
                letter.inReplyTo().isPresent() ? calls.remove(letter.inReplyTo().getAsLong()) : null;
        if (call != null) {
            call.item.complete(() -> call.promise.complete(outcome(letter.toMessage(letter.src()))));
        }
    }

    private Outcome<M> outcome(LocalMessage reply) {
        try {
            return reply.type().equals(ErrorBody.TYPE)
                    ? Outcome.of(reply.error().toError())
                    : new Outcome.Ok<>(reply.payload(types));
        } catch (MalformedPayload e) {
            var problem = SimulationProblem.MESSAGE_MALFORMED.problem(id + " could not read a \"" + reply.type()
                    + "\" reply from " + reply.src() + ": " + e.getMessage());
            log.timeline()
                    .audit()
                    .report(problem, reply.type(), true, null)
                    .ifPresent(failure -> log.failed(reply.src(), failure));
            return Outcome.of(
                    new RpcError(ErrorCode.CRASH, "the reply of " + reply.src() + " is unreadable: " + e.getMessage()));
        }
    }
}
