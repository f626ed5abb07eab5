package dev.gyre.replica.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Membership;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.ReplicatedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects replicas that have diverged. At an {@link Entry.Hash}, every member hashes its state and sends the result to
 * the others. A hash that is lost is not sent again, because a divergence lasts until the next comparison.
 */
final class HashComparison {
    private static final Logger log = LoggerFactory.getLogger(HashComparison.class);

    /** The number of this member's hashes that are kept for members that lag behind. */
    private static final int RETAINED_HASHES = 16;

    /** The ratio between the interval and the time that one hash takes. */
    private static final int DUTY_RATIO = 100;

    /** Short enough that a simulated run of a few seconds compares its replicas several times. */
    private static final Duration SIMULATED_INTERVAL = Duration.ofSeconds(1);

    private final NodeContext<ReplicaProtocol, Runnable> node;
    private final RaftService<Entry> raft;
    private final ReplicatedState<?, ?, ?> state;
    private final StateExecutor executor;
    private final SimulationHooks hooks;
    private final Duration configuredInterval;
    private final DoubleConsumer gauge;
    private final NavigableMap<Long, Long> own = new TreeMap<>();

    /** For each member, its latest hash that is for an index which this member has not reached. */
    private final SortedMap<String, ReplicaProtocol.StateHash> early = new TreeMap<>();

    /** For each member that differed at the last comparison, the index at which that was first seen. */
    private final SortedMap<String, Long> diverged = new TreeMap<>();

    private Duration lastDuration = Duration.ZERO;
    private Optional<String> failure = Optional.empty();

    HashComparison(
            NodeContext<ReplicaProtocol, Runnable> node,
            RaftService<Entry> raft,
            ReplicatedState<?, ?, ?> state,
            StateExecutor executor,
            Duration configuredInterval) {
        this.node = node;
        this.raft = raft;
        this.state = state;
        this.executor = executor;
        this.configuredInterval = configuredInterval;
        hooks = SimulationHooks.of(node);
        gauge = node.monitoring()
                .gauge("replica_diverged_members", "Members whose state differs from this node's.", Member.GROUP);
        gauge.accept(0);
    }

    /** Returns the time that the leader should leave between two comparisons. */
    Duration interval() {
        return hooks.equals(SimulationHooks.NONE)
                ? Collections.max(List.of(configuredInterval, lastDuration.multipliedBy(DUTY_RATIO)))
                : Collections.min(List.of(configuredInterval, SIMULATED_INTERVAL));
    }

    /** Hashes the state after the entry at {@code index}, which has just been passed to the executor. */
    void compute(long index) {
        long startNanos = node.nowNanos();
        executor.scan(
                () -> state.hash(index),
                hash -> {
                    lastDuration = Duration.ofNanos(node.nowNanos() - startNanos);
                    failure = Optional.empty();
                    hash.ifPresent(value -> computed(index, value));
                },
                reason -> failure = Optional.of("the state cannot be hashed, so it is not compared: " + reason));
    }

    private void computed(long index, long hash) {
        hooks.applied("the state's hash in version " + state.supportedVersion(), index, hash);
        own.put(index, hash);
        if (own.size() > RETAINED_HASHES) {
            own.pollFirstEntry();
        }
        for (var member : raft.status().core().membership().all()) {
            if (!member.equals(node.nodeId())) {
                node.network().send(member, new ReplicaProtocol.StateHash(index, state.supportedVersion(), hash));
            }
        }
        var waiting = new TreeMap<>(early);
        early.clear();
        waiting.forEach(this::receive);
    }

    /** Compares another member's hash with this member's, now or when it has been computed. */
    void receive(String member, ReplicaProtocol.StateHash theirs) {
        if (theirs.version() != state.supportedVersion()) {
            return;
        }
        var hash = own.get(theirs.index());
        if (hash == null) {
            if (own.isEmpty() || own.lastKey() < theirs.index()) {
                early.put(member, theirs);
            }
        } else if (hash != theirs.hash()) {
            if (diverged.putIfAbsent(member, theirs.index()) == null) {
                log.error("{}: {}", node.nodeId(), describe(member, theirs.index()));
            }
        } else if (diverged.getOrDefault(member, Long.MAX_VALUE) <= theirs.index()) {
            diverged.remove(member);
        }
        gauge.accept(diverged.size());
    }

    /** Forgets the nodes that are no longer members. */
    void membersChanged(Membership members) {
        early.keySet().retainAll(members.all());
        diverged.keySet().retainAll(members.all());
        gauge.accept(diverged.size());
    }

    List<String> problems() {
        var problems = new ArrayList<String>();
        failure.ifPresent(problems::add);
        diverged.forEach((member, index) -> problems.add(describe(member, index)));
        return problems;
    }

    private static String describe(String member, long index) {
        return "the state of " + member + " differs from this node's since index " + index + " at the latest. The"
                + " machine is not deterministic, or the nodes run different programs under the same version. Correct"
                + " the program, and replace the nodes whose state is wrong";
    }
}
