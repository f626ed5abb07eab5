package dev.gyre.workloads.operator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.json.Json;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends the administrative requests of one fault to the nodes of one run, in the protocol of
 * {@code dev.gyre.raft.replicated.Admin}.
 */
public final class Operator {
    /** Long enough for an election followed by a change of membership. */
    private static final long TIMEOUT_NANOS = 3_000_000_000L;

    /** The pause before a request is repeated, so that an outage does not fill the history with refusals. */
    private static final long RETRY_NANOS = 500_000_000L;

    private final String fault;
    private final Timeline timeline;
    private final Target target;
    private final boolean mayOverlap;
    private final Consumer<Nemesis.Step> observer;

    /** A cluster that can be made faulty, and whose nodes can be asked. */
    public interface Target extends FaultTarget, Rescaler.Target {}

    Operator(String fault, Timeline timeline, Target target, boolean mayOverlap, Consumer<Nemesis.Step> observer) {
        this.fault = fault;
        this.timeline = timeline;
        this.target = target;
        this.mayOverlap = mayOverlap;
        this.observer = observer;
    }

    /** Returns whether two changes of members may be in progress, which can leave a single voter. */
    boolean mayOverlap() {
        return mayOverlap;
    }

    Target target() {
        return target;
    }

    /**
     * Sends a request, and aborts the run if the node does not support it.
     *
     * @param over otherwise receives the reply, which may be an error, or empty after a timeout
     */
    void ask(String node, ObjectNode request, Consumer<Optional<ObjectNode>> over) {
        var type = request.path("type").asText();
        target.ask(node, request, TIMEOUT_NANOS, reply -> {
            if (reply.flatMap(Operator::errorCode).equals(Optional.of(ErrorCode.NOT_SUPPORTED))) {
                target.breakOff(
                        node,
                        "Node " + node + " does not support the fault " + fault + ": it answered " + type
                                + " with error " + ErrorCode.NOT_SUPPORTED + "; remove " + fault
                                + " from --nemesis, or run a node that serves Gyre's Admin protocol, as every"
                                + " ReplicatedNode does");
            } else {
                over.accept(reply);
            }
        });
    }

    /** Returns the code of a reply that is an error. */
    static Optional<ErrorCode> errorCode(ObjectNode reply) {
        var code = reply.path("code");
        return reply.path("type").asText().equals("error") && code.isInt() && code.intValue() >= 0
                ? Optional.of(new ErrorCode(code.intValue()))
                : Optional.empty();
    }

    /** Runs an action after the pause between two attempts. */
    void later(Runnable action) {
        timeline.after(RETRY_NANOS, action);
    }

    /** Runs an action once a node has had the time to carry out the requests that it has left unanswered so far. */
    void afterPendingRequests(String node, Runnable action) {
        ask(node, Json.body("raft_status"), reply -> {
            if (reply.isEmpty() && target.live().contains(node)) {
                later(() -> afterPendingRequests(node, action));
            } else {
                timeline.after(TIMEOUT_NANOS, action);
            }
        });
    }

    /** Records a step in the history. */
    void record(Nemesis.Step step) {
        observer.accept(step);
    }
}
