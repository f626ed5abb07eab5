package dev.gyre.replica.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.State;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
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

/**
 * Detects replicas that have diverged. At an {@link Entry.Hash} or an {@link Entry.Snapshot}, every member hashes its
 * state and sends the result to the others. A hash that is lost is not sent again, because a divergence lasts until the
 * next comparison.
 */
final class HashComparison {
    private static final Logger log = SafeLogger.of(HashComparison.class);

    /** The number of this member's hashes that are kept for members that lag behind. */
    private static final int RETAINED_HASHES = 16;

    /** The ratio between the interval and the time that one hash takes. */
    private static final int DUTY_RATIO = 100;

    /** Short enough that a simulated run of a few seconds compares its replicas several times. */
    private static final Duration SIMULATED_INTERVAL = Duration.ofSeconds(1);

    private final NodeContext<?, Runnable> node;
    private final Members members;

    private final Engine engine;
    private final String name;
    private final int version;
    private final SimulationHooks hooks;
    private final Duration configuredInterval;
    private final DoubleConsumer gauge;
    private final NavigableMap<Long, ReplicaProtocol.StateHash> own = new TreeMap<>();

    /** For each member, its latest hash that is for an index which this member has not reached. */
    private final SortedMap<String, ReplicaProtocol.StateHash> early = new TreeMap<>();

    /** For each member that differed at the last comparison, the index at which that was first seen. */
    private final SortedMap<String, Long> diverged = new TreeMap<>();

    private Duration lastDuration = Duration.ZERO;
    private Optional<Problem> failure = Optional.empty();

    /** @param version the version of this member's program */
    HashComparison(
            NodeContext<?, Runnable> node,
            Members members,
            Engine engine,
            String group,
            int version,
            Duration configuredInterval,
            Meters meters) {
        this.node = node;
        this.members = members;

        this.engine = engine;
        this.version = version;
        this.configuredInterval = configuredInterval;
        name = "the state's hash of " + group + " in version " + version;
        hooks = SimulationHooks.of(node);
        gauge = meters.gauge("replica_diverged_members", "Members whose state differs from this node's.");
    }

    /** Returns the time that the leader should leave between two comparisons. */
    Duration interval() {
        return hooks.equals(SimulationHooks.NONE)
                ? Collections.max(List.of(configuredInterval, lastDuration.multipliedBy(DUTY_RATIO)))
                : Collections.min(List.of(configuredInterval, SIMULATED_INTERVAL));
    }

    /** Hashes the state after the entry at {@code index}, which has just been passed to the engine. */
    void compute(long index) {
        long startNanos = node.nowNanos();
        var history = history();
        engine.hash(index).whenDone(outcome -> {
            if (outcome instanceof Outcome.Failed<Optional<State.Hash>>(var error)) {
                failure = Optional.of(error.problem());
            } else if (outcome.orThrow().isPresent()) {
                lastDuration = Duration.ofNanos(node.nowNanos() - startNanos);
                computed(history, index, outcome.orThrow().get());
            }
        });
    }

    /** Compares the hash that the snapshot at {@code index} yields. */
    void compare(long index, Promise<Optional<State.Hash>> ofSnapshot) {
        var history = history();
        ofSnapshot.whenDone(outcome -> outcome.orThrow().ifPresent(hash -> computed(history, index, hash)));
    }

    private String history() {
        return name + " (group " + engine.groupNumber() + ")";
    }

    private void computed(String history, long index, State.Hash hash) {
        failure = Optional.empty();
        // A member ignores the hashes of other versions, which keeps those of different methods apart too.
        int kind = hash.method() == State.Hash.FIRST_METHOD ? version : -version;
        var report = new ReplicaProtocol.StateHash(index, kind, hash.value());
        hooks.applied(history, index, hash.value());
        own.put(index, report);
        if (own.size() > RETAINED_HASHES) {
            own.pollFirstEntry();
        }
        members.others().forEach(member -> members.send(member, report));
        var waiting = new TreeMap<>(early);
        early.clear();
        waiting.forEach(this::receive);
    }

    /** Compares another member's hash with this member's, now or when it has been computed. */
    void receive(String member, ReplicaProtocol.StateHash theirs) {
        if (Math.abs(theirs.version()) != version) {
            return;
        }
        var hash = own.get(theirs.index());
        if (hash == null) {
            if (own.isEmpty() || own.lastKey() < theirs.index()) {
                early.put(member, theirs);
            }
        } else if (hash.version() != theirs.version()) {
            return;
        } else if (hash.hash() != theirs.hash()) {
            if (diverged.putIfAbsent(member, theirs.index()) == null) {
                log.error("{}: {}", node.nodeId(), describe(member, theirs.index()));
            }
        } else if (diverged.getOrDefault(member, Long.MAX_VALUE) <= theirs.index()) {
            diverged.remove(member);
        }
        gauge.accept(diverged.size());
    }

    /** Forgets the nodes that are no longer members. */
    void membersChanged(Membership current) {
        early.keySet().retainAll(current.all());
        diverged.keySet().retainAll(current.all());
        gauge.accept(diverged.size());
    }

    List<Problem> problems() {
        var problems = new ArrayList<Problem>();
        failure.ifPresent(problems::add);
        diverged.forEach((member, index) -> problems.add(describe(member, index)));
        return problems;
    }

    private static Problem describe(String member, long index) {
        return RaftProblem.STATE_DIVERGED.problem(
                "the state of " + member + " differs from this node's since index " + index + " at the latest. The"
                        + " machine is not deterministic, or the nodes run different programs under the same version. If you are"
                        + " deploying a machine with other fields, finish that first. If the difference remains, correct"
                        + " the program, and replace the nodes whose state is wrong");
    }
}
