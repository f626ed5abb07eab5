package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.StorageException;
import dev.gyre.core.search.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The simulated nodes of one run of a scenario or a workload. It creates them from their roles, checks the invariants after each step, and
 * has the replicas of each role compared. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class SimulatedNodes {
    private final Layout layout;
    private final Program<?, ?> program;
    private final RunLog log;
    private final RandomStreams streams;
    private final BiConsumer<String, Throwable> failures;
    private final Options options;
    private final InvariantChecker invariants;
    private final SortedMap<String, SimulatedNode<?, ?>> nodes = new TreeMap<>();
    private final Map<String, ReplicaComparison> replicasByRole = new TreeMap<>();
    private Consumer<SimulatedNode<?, ?>> steps = node -> {};

    /**
     * The settings that only a scenario can change.
     *
     * @hidden
     */
    @Internal
    public record Options(boolean checksReplicas, boolean takesEarlySnapshots, boolean hasServices) {
        /** The settings of a workload. */
        public static final Options DEFAULT = new Options(true, true, false);
    }

    /**
     * Creates an instance without nodes.
     *
     * @param program the code of the role that clients call, and the checks of all roles
     * @param failures receives each exception of a node and each broken invariant, with the id of the node
     */
    public SimulatedNodes(
            Layout layout,
            Program<?, ?> program,
            RunLog log,
            RandomStreams streams,
            BiConsumer<String, Throwable> failures,
            Options options) {
        this.layout = layout;
        this.program = program;
        this.log = log;
        this.streams = streams;
        this.failures = failures;
        this.options = options;
        boolean hasOneRole = !options.hasServices && layout.clusters().size() == 1;
        this.invariants = new InvariantChecker(log.timeline(), program.invariants(), hasOneRole);
        log.timeline().audit().follow(program.findingRules());
    }

    /** Sets the listener that is called after each step of a node of the layout. */
    public void watchSteps(Consumer<SimulatedNode<?, ?>> listener) {
        steps = listener;
    }

    /**
     * Creates a node of the layout, without starting it.
     *
     * @param othersArguments further arguments, if its role is not the one that clients call
     * @param outlet receives its messages
     */
    public SimulatedNode<?, ?> add(String id, List<String> othersArguments, Consumer<Letter> outlet) {
        var other = layout.otherRoleOf(id);
        if (other.isEmpty()) {
            return add(id, "", SimulatedRole.Version.of(program), program.arguments(), outlet);
        }
        var arguments = new ArrayList<>(other.get().nodeArguments());
        arguments.addAll(othersArguments);
        return add(id, other.get().name(), other.get().firstVersion(), List.copyOf(arguments), outlet);
    }

    /** Creates an auxiliary service, which is neither compared nor aimed at. */
    SimulatedNode<?, ?> addService(String id, SimulatedRole.Version<?, ?> version, Consumer<Letter> outlet) {
        return add(id, id, version, List.of(), outlet);
    }

    private <P, S> SimulatedNode<P, S> add(
            String id,
            String role,
            SimulatedRole.Version<P, S> version,
            List<String> arguments,
            Consumer<Letter> outlet) {
        var identity = new SimulatedNode.Identity(id, layout.peersOf(id), arguments);
        var watcher = new NodeWatcher(role, layout.contains(id));
        var node = new SimulatedNode.Builder<>(identity, version.payloads(), version.factory(), streams, watcher)
                .on(log.timeline(), outlet);
        node.limitSignals(program.stepBudget());
        if (nodes.put(id, node) != null) {
            throw new IllegalArgumentException("two participants have the id " + id + "; rename a role or a service");
        }
        return node;
    }

    /**
     * Gives the nodes of the layout what their seed has drawn. Call it before they start.
     *
     * @param killsProcesses whether the run has the fault {@code kill-process}
     */
    public void equip(boolean encodesMessages, boolean isGuided, boolean killsProcesses) {
        for (var id : layout.nodes()) {
            if (encodesMessages) {
                get(id).encodeMessages();
            }
            if (isGuided) {
                get(id).drawMachine();
            }
            if (killsProcesses) {
                get(id).keepCacheWhenStopped();
            }
        }
    }

    /**
     * Returns a node or an auxiliary service.
     *
     * @throws IllegalArgumentException if there is none with this id
     */
    public SimulatedNode<?, ?> get(String id) {
        var node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException(id + " is not one of the nodes " + nodes.keySet());
        }
        return node;
    }

    /** Returns the sorted ids of the nodes and the auxiliary services. */
    List<String> ids() {
        return List.copyOf(nodes.keySet());
    }

    private final class NodeWatcher implements SimulatedNode.Watcher {
        /** Equal for the nodes that are compared with each other, and empty for the role that clients call. */
        private final String role;

        private final boolean isInCluster;

        NodeWatcher(String role, boolean isInCluster) {
            this.role = role;
            this.isInCluster = isInCluster;
        }

        @Override
        public Optional<ReplicaComparison> replicas() {
            return isInCluster && options.checksReplicas
                    ? Optional.of(replicasByRole.computeIfAbsent(role, absent -> log.newReplicaComparison()))
                    : Optional.empty();
        }

        @Override
        public void stepped(SimulatedNode<?, ?> node) {
            invariants.check(role, node).ifPresent(broken -> failed(node.id(), broken));
            if (isInCluster) {
                steps.accept(node);
            }
        }

        @Override
        public boolean isRemote(Letter letter) {
            return layout.isRemote(letter.src(), letter.dest());
        }

        @Override
        public boolean wantsEarlySnapshots() {
            return isInCluster && options.takesEarlySnapshots;
        }

        @Override
        public void failed(String node, Throwable failure) {
            failures.accept(node, failure);
        }

        @Override
        public void sometimes(String name, boolean condition) {
            log.totals().sometimes().record(name, condition);
        }

        @Override
        public void faultPoint(String node, String name) {
            log.faultPoint(node, name);
        }

        @Override
        public void stopped(String node, StorageException failure) {
            log.event("stopped", node + ": " + failure.getMessage());
        }

        @Override
        public void disk(String node, String what) {
            log.event("disk", node, what);
        }
    }
}
