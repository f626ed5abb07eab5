package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.RoleName;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Follows who leads the group. When this member is elected, it first catches up, and only then becomes a {@link Leader}.
 * Requests for the leader are forwarded to it.
 */
final class Leadership {
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final NodeContext<ReplicaProtocol, Runnable> node;
    private final RaftService<Entry> raft;
    private final Applier applier;
    private final LongFunction<Leader> leaders;
    private final Duration forwardTimeout;
    private final List<Consumer<OptionalLong>> listeners = new ArrayList<>();
    private final SequencedSet<Promise<ReplicaProtocol>> forwarded = new LinkedHashSet<>();
    private Optional<String> leaderId = Optional.empty();
    private Optional<Leader> leader = Optional.empty();

    /** The term in which this member has been elected, or 0 if it is not the leader. */
    private long electedTerm;

    /** @param leaders creates the leader of a term */
    Leadership(
            NodeContext<ReplicaProtocol, Runnable> node,
            RaftService<Entry> raft,
            Applier applier,
            LongFunction<Leader> leaders,
            Duration forwardTimeout) {
        this.node = node;
        this.raft = raft;
        this.applier = applier;
        this.leaders = leaders;
        this.forwardTimeout = forwardTimeout;
        applier.onChange(() -> leader.ifPresent(Leader::stateChanged));
    }

    Optional<String> leaderId() {
        return leaderId;
    }

    /** Returns the term in which this member leads and has caught up. */
    OptionalLong term() {
        return leader.isPresent() ? OptionalLong.of(leader.get().term()) : OptionalLong.empty();
    }

    /** Registers a listener that receives the {@link #term} whenever it changes. */
    void onChange(Consumer<OptionalLong> listener) {
        listeners.add(listener);
    }

    void changed(RaftEvent.LeaderChanged<?> event) {
        if (!event.leader().equals(leaderId)) {
            leaderId = event.leader();
            abandonForwarded();
        }
        long term = event.role() == RoleName.LEADER ? event.term() : 0;
        if (term != electedTerm) {
            resign();
            electedTerm = term;
            catchUp(term);
        }
    }

    /** Ends this member's leadership, if it has one. */
    void resign() {
        electedTerm = 0;
        if (leader.isPresent()) {
            leader.get().end();
            leader = Optional.empty();
            announce();
        }
    }

    private void catchUp(long term) {
        if (term == 0 || term != electedTerm) {
            return;
        }
        applier.readCurrent(() -> true).whenDone(outcome -> {
            // The event that deposes this member may still be on its way, so Raft itself is asked.
            var current = raft.status().core().leadership();
            if (term != electedTerm || current.term() != term || current.role() != RoleName.LEADER) {
                return;
            }
            if (outcome instanceof Outcome.Ok) {
                leader = Optional.of(leaders.apply(term));
                announce();
            } else {
                node.timers().after(RETRY_DELAY, () -> catchUp(term));
            }
        });
    }

    /** Calls each listener in a signal of its own, so that an exception from one affects nothing else. */
    private void announce() {
        var term = term();
        listeners.forEach(listener -> node.signals().send(() -> listener.accept(term)));
    }

    /**
     * Serves a request that only the leader can serve.
     *
     * @param mayForward false for a request from another member, so that members who disagree on the leader do not loop
     */
    Promise<ReplicaProtocol> serve(
            ReplicaProtocol request, boolean mayForward, Function<Leader, Promise<ReplicaProtocol>> atLeader) {
        if (leader.isPresent()) {
            return atLeader.apply(leader.get());
        }
        if (leaderId.isEmpty()) {
            return Promise.of(unavailable(node.nodeId() + " knows no leader"));
        }
        if (leaderId.get().equals(node.nodeId())) {
            return Promise.of(unavailable(node.nodeId() + " has been elected, and is still catching up"));
        }
        return mayForward ? forward(leaderId.get(), request) : Promise.of(unavailable(leaderId.get() + " leads"));
    }

    private Promise<ReplicaProtocol> forward(String target, ReplicaProtocol request) {
        var reply = new Promise<ReplicaProtocol>();
        forwarded.add(reply);
        node.peers().recommendNode(target);
        node.network().rpc(target, request, forwardTimeout).whenDone(outcome -> {
            if (forwarded.remove(reply)) {
                // It is this node that the leader has denied, as a non-member, so the client should try another.
                reply.complete(
                        outcome instanceof Outcome.Failed<ReplicaProtocol>(var error)
                                        && error.code().equals(ErrorCode.PERMISSION_DENIED)
                                ? unavailable(error.text())
                                : outcome);
            }
        });
        return reply;
    }

    /** Lets the clients retry now, instead of waiting for a leader that is probably gone. */
    private void abandonForwarded() {
        while (!forwarded.isEmpty()) {
            forwarded.removeFirst().complete(Outcome.of(new RpcError(ErrorCode.TIMEOUT, "the leader has changed")));
        }
    }

    private static Outcome<ReplicaProtocol> unavailable(String reason) {
        return Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, reason));
    }
}
