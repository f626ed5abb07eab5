package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.SimulatedNode;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Flips a bit of a simulated node's durable data. It strikes only one node in a run, because no service survives the corruption of
 * all its copies. Its target has the form {@code n0:0.25}, with the position of the bit as a fraction of the data.
 */
final class BitFlip implements FaultType {
    @Override
    public String name() {
        return Faults.FLIPPED_BIT;
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return List.of(nodes.get(random.nextInt(nodes.size())) + FaultArguments.SEPARATOR + random.nextDouble());
    }

    @Override
    public void aim(FaultTarget target, RandomGenerator random, Consumer<List<String>> strike) {
        var victims = target.nodes().stream()
                .filter(id ->
                        target.simulated(id).filter(SimulatedNode::wasCorrupted).isPresent())
                .toList();
        strike.accept(draw(victims.isEmpty() ? target.nodes() : victims, random));
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        var parts = FaultArguments.parts(name(), what, "n0:0.25");
        var node = FaultArguments.oneNode(name(), parts.subList(0, 1), target.nodes());
        double where = FaultArguments.number(name(), parts.getLast());
        if (!(where >= 0 && where < 1)) {
            throw new IllegalArgumentException(
                    "the fault " + name() + " needs a position of at least 0 and less than 1, not " + where);
        }
        return target.corrupt(node, where)
                ? "on the disk of " + node
                : Faults.SKIPPED + "the disk of " + node + " cannot be spared";
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        // The bit stays flipped.
    }
}
