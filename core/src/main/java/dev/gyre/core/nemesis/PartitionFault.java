package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Partitions the nodes in a random {@link PartitionShape}. Clients and services can still reach every node. */
public final class PartitionFault implements FaultType {
    @Override
    public String name() {
        return Faults.PARTITION;
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        if (nodes.size() < 2) {
            return List.of();
        }
        var what = new ArrayList<String>();
        what.add(Draws.oneOf(random, PartitionShape.DRAWN).label());
        what.addAll(FaultArguments.shuffled(nodes, random));
        return what;
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        if (what.size() < 3) {
            return FaultArguments.NO_LINKS;
        }
        var nodes = what.subList(1, what.size());
        FaultArguments.checkNodes(name(), nodes, target.nodes());
        return PartitionShape.labelled(what.getFirst())
                .apply(nodes, (src, dest) -> target.network().cut(name(), src, dest));
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        target.network().mend(name());
    }
}
