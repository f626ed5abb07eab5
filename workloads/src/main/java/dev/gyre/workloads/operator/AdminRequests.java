package dev.gyre.workloads.operator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Administration;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.simulation.Operators;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Lets the operator reach the nodes of one cluster by messages, in the protocol of {@code dev.gyre.raft.replicated.Admin}.
 *
 * <p>That protocol has no authoritative query of the members, so they follow from the replies. One change is open at a time, and the
 * members are unconfirmed meanwhile. A change that may have taken effect stays open, and is repeated until a node confirms it.
 * Nor does the protocol say how far a node must get, so its progress is 1 once it reports data and no problem, and otherwise 0.
 */
public final class AdminRequests implements Operators.Access {
    /** Long enough for an election followed by a change of membership. */
    private static final long TIMEOUT_NANOS = 3_000_000_000L;

    private static final long RETRY_NANOS = 500_000_000L;
    private static final String STATUS = "raft_status";

    private final Timeline timeline;
    private final Rescaler.Target target;
    private final List<String> nodes;
    private final Set<String> voters;
    private final Set<String> lagging = new TreeSet<>();
    private boolean isChanging;
    private int attempts;

    private record Change(String member, boolean isAddition, Promise<Boolean> answer) {}

    /** Creates the access to nodes that are all voters, and that count as caught up until they are {@linkplain #wiped watched}. */
    public AdminRequests(Timeline timeline, Rescaler.Target target, List<String> nodes) {
        this.timeline = timeline;
        this.target = target;
        this.nodes = nodes;
        this.voters = new TreeSet<>(nodes);
    }

    /** Finds out whether the nodes serve the protocol. */
    public void probe(long timeoutNanos, Consumer<Boolean> isServed) {
        target.ask(
                nodes.getFirst(),
                Json.body(STATUS),
                timeoutNanos,
                reply -> isServed.accept(reply.isPresent() && !isError(reply, ErrorCode.NOT_SUPPORTED)));
    }

    @Override
    public OptionalLong progress(String node) {
        return OptionalLong.of(lagging.contains(node) ? 0 : 1);
    }

    /** Polls a node until it has caught up. It reports a problem for as long as it lacks entries that it may have acknowledged. */
    @Override
    public void wiped(String node) {
        lagging.add(node);
        later(() -> ask(node, Json.body(STATUS), reply -> {
            if (reply.filter(it -> it.path("appliedIndex").asLong() > 0
                            && it.path("problems").isEmpty())
                    .isPresent()) {
                lagging.remove(node);
            } else {
                wiped(node);
            }
        }));
    }

    @Override
    public void administer(String node, Consumer<Administration> request) {
        request.accept(new Administration() {
            @Override
            public Promise<Members> members() {
                return isChanging ? busy() : Promise.of(new Outcome.Ok<>(new Members(List.copyOf(voters), 1)));
            }

            @Override
            public Promise<?> add(String member) {
                return begin(new Change(member, true, new Promise<>()));
            }

            @Override
            public Promise<?> remove(String member) {
                return begin(new Change(member, false, new Promise<>()));
            }

            @Override
            public OptionalLong progress() {
                return AdminRequests.this.progress(node);
            }
        });
    }

    private static <T> Promise<T> busy() {
        return Promise.of(Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "a change is still open")));
    }

    private Promise<Boolean> begin(Change change) {
        if (isChanging) {
            return busy();
        }
        isChanging = true;
        attempt(change, false);
        return change.answer;
    }

    private void attempt(Change change, boolean mayHaveHappened) {
        var others = target.live().stream()
                .filter(node -> nodes.contains(node) && !node.equals(change.member))
                .toList();
        if (others.isEmpty()) {
            later(() -> attempt(change, mayHaveHappened));
            return;
        }
        var asked = others.get(attempts++ % others.size());
        var request = Json.body(change.isAddition ? "raft_add_member" : "raft_remove_member");
        ask(asked, request.put("node", change.member), reply -> {
            var refusal = reply.flatMap(Rescaler::errorCode).filter(ErrorCode::definite);
            if (reply.isEmpty()) {
                afterPendingRequests(asked, () -> attempt(change, true));
            } else if (reply.get().path("type").asText().equals("raft_members_ok")
                    || isError(reply, ErrorCode.PRECONDITION_FAILED)) { // the members already are as requested
                confirm(change, reply.get());
            } else if (refusal.isEmpty() || mayHaveHappened) {
                later(() -> attempt(change, true));
            } else {
                isChanging = false;
                change.answer.complete(Outcome.of(
                        new RpcError(refusal.get(), reply.get().path("text").asText())));
            }
        });
    }

    private void confirm(Change change, ObjectNode reply) {
        if (reply.has("voters")) { // a delayed removal may have taken effect too
            var listed = new TreeSet<String>();
            reply.path("voters").forEach(voter -> listed.add(voter.asText()));
            voters.retainAll(listed);
        }
        if (change.isAddition) {
            voters.add(change.member);
        } else {
            voters.remove(change.member);
        }
        isChanging = false;
        change.answer.complete(new Outcome.Ok<>(true));
    }

    /** Runs an action once a node, which may be paused, has had the time to carry out the requests that it has left unanswered. */
    private void afterPendingRequests(String node, Runnable action) {
        ask(node, Json.body(STATUS), reply -> {
            if (reply.isEmpty() && target.live().contains(node)) {
                later(() -> afterPendingRequests(node, action));
            } else {
                timeline.after(TIMEOUT_NANOS, action);
            }
        });
    }

    /** Sends a request, and aborts the run if the node does not support it. */
    private void ask(String node, ObjectNode request, Consumer<Optional<ObjectNode>> over) {
        target.ask(node, request, TIMEOUT_NANOS, reply -> {
            if (isError(reply, ErrorCode.NOT_SUPPORTED)) {
                target.breakOff(
                        node,
                        "Node " + node + " answered " + request.path("type").asText() + " with error "
                                + ErrorCode.NOT_SUPPORTED + "; remove membership and wipe from the faults");
            } else {
                over.accept(reply);
            }
        });
    }

    private static boolean isError(Optional<ObjectNode> reply, ErrorCode code) {
        return reply.flatMap(Rescaler::errorCode).equals(Optional.of(code));
    }

    private void later(Runnable action) {
        timeline.after(RETRY_NANOS, action);
    }
}
