package dev.gyre.workloads.simulate;

import dev.gyre.core.audit.UnexplainedFinding;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.simulation.BrokenInvariant;
import dev.gyre.core.simulation.Invariants;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.ReplicaComparison;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.search.SweepTotals;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.engine.ClusterHost;
import dev.gyre.workloads.engine.Layout;
import dev.gyre.workloads.engine.NodeEvent;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.engine.RunPlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs nodes in this process, on the timeline of the run. A node is up as soon as it is started. It answers {@code init} only so that the
 * run has the same phases as with processes. For one thread.
 */
final class SimulatedClusterHost implements ClusterHost {
    private final Program<?, ?> program;
    private final RunPlan plan;
    private final Timeline timeline;
    private final Map<String, SimulatedNode<?, ?>> nodes = new LinkedHashMap<>();
    private final Layout layout;
    private final Supplier<ReplicaComparison> comparisons;
    private final Map<String, ReplicaComparison> replicasByRole = new TreeMap<>();
    private final BiFunction<String, SimulatedNode<?, ?>, Optional<BrokenInvariant>> invariants;
    private final SweepTotals totals = new SweepTotals();
    private Consumer<NodeEvent> events = event -> {};
    private Consumer<RunFailure> failures = failure -> {};
    private Consumer<SimulatedNode<?, ?>> steps = node -> {};
    private long firedFaultPoints;
    private Optional<Throwable> thrown = Optional.empty();

    SimulatedClusterHost(
            Program<?, ?> program, RunPlan plan, Timeline timeline, Supplier<ReplicaComparison> comparisons) {
        this.program = program;
        this.plan = plan;
        this.timeline = timeline;
        this.layout = plan.layout();
        this.comparisons = comparisons;
        this.invariants = Invariants.checker(timeline, program.invariants());
    }

    /** Returns the totals of the run, which have the {@code sometimes} assertions of the nodes. */
    SweepTotals totals() {
        return totals;
    }

    /** Returns the first exception of a node, or the invariant that broke. */
    Optional<Throwable> thrown() {
        return thrown;
    }

    /** Sets the receivers of node events and of broken invariants. */
    void connect(Consumer<NodeEvent> newEvents, Consumer<RunFailure> newFailures) {
        failures = newFailures;
        events = newEvents;
    }

    @Override
    public Optional<String> start(String node) {
        var starting = nodes.computeIfAbsent(node, this::node);
        timeline.after(0, () -> {
            try {
                starting.start();
            } catch (RuntimeException e) { // thrown by the constructor, which the watcher does not cover
                failed(node, e);
            }
        });
        return Optional.empty();
    }

    private SimulatedNode<?, ?> node(String id) {
        var role = layout.roleOf(id);
        return role.isPresent()
                ? node(id, role.get().name(), Program.of(role.get(), program.arguments()))
                : node(id, "", program);
    }

    private <M, S> SimulatedNode<M, S> node(String id, String role, Program<M, S> runs) {
        var identity = new SimulatedNode.Identity(id, layout.clusterOf(id), runs.arguments());
        var node = new SimulatedNode.Builder<>(
                        identity, runs.payloads(), runs.factory(), plan.random(), new NodeWatcher(role))
                .on(timeline, letter -> events.accept(new NodeEvent.Sent(id, Optional.empty(), letter)));
        if (plan.conditions().encodesMessages()) {
            node.encodeMessages();
        }
        if (plan.faults().names().contains(Faults.KILL_PROCESS)) {
            node.keepCacheWhenStopped();
        }
        if (plan.faults().guidance() != RunPlan.Guidance.NONE) {
            node.drawMachine();
        }
        node.restartClockWithNode();
        return node;
    }

    void failed(String node, Throwable failure) {
        thrown = thrown.or(() -> Optional.of(failure));
        if (failure instanceof UnexplainedFinding finding) {
            failures.accept(StackTraces.found(node, finding));
        } else {
            events.accept(StackTraces.threw(node, failure));
        }
    }

    private final class NodeWatcher implements SimulatedNode.Watcher {
        private final String role;

        NodeWatcher(String role) {
            this.role = role;
        }

        @Override
        public boolean isRemote(Letter letter) {
            return layout.isRemote(letter.src(), letter.dest());
        }

        @Override
        public void failed(String node, Throwable failure) {
            SimulatedClusterHost.this.failed(node, failure);
        }

        @Override
        public void sometimes(String name, boolean condition) {
            totals.sometimes().record(name, condition);
        }

        @Override
        public void faultPoint(String node, String name) {
            firedFaultPoints++;
            totals.sometimes().record("the fault point " + name + " fires", true);
        }

        @Override
        public Optional<ReplicaComparison> replicas() {
            return Optional.of(replicasByRole.computeIfAbsent(role, absent -> comparisons.get()));
        }

        @Override
        public void stepped(SimulatedNode<?, ?> node) {
            invariants.apply(role, node).ifPresent(broken -> {
                thrown = thrown.or(() -> Optional.of(broken));
                failures.accept(StackTraces.broke(broken));
            });
            steps.accept(node);
        }

        @Override
        public boolean wantsEarlySnapshots() {
            return true;
        }
    }

    @Override
    public void watchSteps(Consumer<SimulatedNode<?, ?>> listener) {
        steps = steps.andThen(listener);
    }

    @Override
    public void kill(String node) {
        running(node).crash();
    }

    @Override
    public void pause(String node) {
        running(node).pause();
    }

    @Override
    public void resume(String node) {
        running(node).resume();
    }

    @Override
    public void deliver(String node, long number, Letter letter) {
        if (letter.type().equals("init")) {
            events.accept(NodeEvent.Sent.initOk(letter));
        } else {
            running(node).receive(letter);
        }
    }

    private SimulatedNode<?, ?> running(String node) {
        var running = nodes.get(node);
        if (running == null) {
            throw new IllegalArgumentException(node + " was never started");
        }
        return running;
    }

    @Override
    public Optional<String> refusal(String node) {
        return running(node).refusal();
    }

    @Override
    public Optional<SimulatedNode<?, ?>> simulated(String node) {
        return Optional.of(running(node));
    }

    @Override
    public long firedFaultPoints() {
        return firedFaultPoints;
    }

    @Override
    public List<String> logTail(String node) {
        return List.of();
    }
}
