package dev.gyre.workloads.simulate;

import dev.gyre.core.audit.UnexplainedFinding;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.Program;
import dev.gyre.core.simulation.BrokenInvariant;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.RunLog;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.simulation.SimulatedNodes;
import dev.gyre.workloads.engine.ClusterHost;
import dev.gyre.workloads.engine.NodeEvent;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.engine.RunPlan;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs nodes in this process, on the timeline of the run. A node is up as soon as it is started. It answers {@code init} only so that the
 * run has the same phases as with processes. For one thread.
 */
final class SimulatedClusterHost implements ClusterHost {
    private final RunLog log;
    private final SimulatedNodes nodes;
    private Consumer<NodeEvent> events = event -> {};
    private Consumer<RunFailure> failures = failure -> {};
    private Optional<Throwable> thrown = Optional.empty();

    SimulatedClusterHost(Program<?, ?> program, RunPlan plan, RunLog log) {
        this.log = log;
        var layout = plan.layout();
        nodes = new SimulatedNodes(layout, program, log, plan.random(), this::failed, SimulatedNodes.Options.DEFAULT);
        for (var id : layout.nodes()) {
            nodes.add(
                            id,
                            program.arguments(),
                            letter -> events.accept(new NodeEvent.Sent(id, Optional.empty(), letter)))
                    .restartClockWithNode();
        }
        nodes.equip(
                plan.conditions().encodesMessages(),
                plan.faults().guidance() != RunPlan.Guidance.NONE,
                plan.faults().names().contains(Faults.KILL_PROCESS));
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
        log.timeline().after(0, () -> {
            try {
                nodes.get(node).start();
            } catch (RuntimeException e) { // thrown by the constructor, which the watcher does not cover
                failed(node, e);
            }
        });
        return Optional.empty();
    }

    void failed(String node, Throwable failure) {
        thrown = thrown.or(() -> Optional.of(failure));
        switch (failure) {
            case BrokenInvariant broken -> failures.accept(StackTraces.broke(broken));
            case UnexplainedFinding finding -> failures.accept(StackTraces.found(node, finding));
            default -> events.accept(StackTraces.threw(node, failure));
        }
    }

    @Override
    public void watchSteps(Consumer<SimulatedNode<?, ?>> listener) {
        nodes.watchSteps(listener);
    }

    @Override
    public void kill(String node) {
        nodes.get(node).crash();
    }

    @Override
    public void pause(String node) {
        nodes.get(node).pause();
    }

    @Override
    public void resume(String node) {
        nodes.get(node).resume();
    }

    @Override
    public void deliver(String node, long number, Letter letter) {
        if (letter.type().equals("init")) {
            events.accept(NodeEvent.Sent.initOk(letter));
        } else {
            nodes.get(node).receive(letter);
        }
    }

    @Override
    public Optional<String> refusal(String node) {
        return nodes.get(node).refusal();
    }

    @Override
    public Optional<SimulatedNode<?, ?>> simulated(String node) {
        return Optional.of(nodes.get(node));
    }

    @Override
    public long firedFaultPoints() {
        return log.totals().injectionsOf(Faults.FAULT_POINTS);
    }

    @Override
    public List<String> logTail(String node) {
        return List.of();
    }
}
