package dev.gyre.workloads.operator;

import dev.gyre.core.nemesis.FaultArguments;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.nemesis.FaultType;
import dev.gyre.core.nemesis.Faults;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Restarts a node on an empty disk. A replicated service can survive this only if the other nodes have the
 * data, so the fault is skipped unless every node reports that it has caught up.
 *
 * @param processes polls the nodes if they are processes; simulated nodes are inspected directly
 */
record WipeFault(Optional<CatchUpPoller> processes) implements OperatorFault {
    WipeFault() {
        this(Optional.empty());
    }

    @Override
    public FaultType forRun(Operator operator) {
        var target = operator.target();
        if (target.simulated(target.nodes().getFirst()).isPresent()) {
            return this;
        }
        var poller = new CatchUpPoller(operator);
        target.nodes().forEach(poller::watch);
        return new WipeFault(Optional.of(poller));
    }

    @Override
    public String name() {
        return OperatorFaults.WIPE;
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return List.of(nodes.get(random.nextInt(nodes.size())));
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        var victim = FaultArguments.oneNode(name(), what, target.nodes());
        if (target.nodes().size() == 1) {
            return Faults.SKIPPED + "there is only one node";
        }
        for (var node : target.nodes()) {
            if (!hasCaughtUp(target, node)) {
                return Faults.SKIPPED + node + " does not report that it has replicated data";
            }
        }
        target.kill(victim);
        target.wipe(victim);
        target.restart(victim);
        processes.ifPresent(poller -> poller.watch(victim));
        return FaultArguments.group(what);
    }

    private boolean hasCaughtUp(FaultTarget target, String node) {
        return processes.isPresent()
                ? processes.get().hasCaughtUp(node)
                : target.simulated(node)
                        .filter(it -> it.progress().orElse(0) > 0)
                        .isPresent();
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        // The node is already running and recovers by itself.
    }
}
