package dev.gyre.core.nemesis;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * A fault of individual nodes. It usually affects one node or a minority, and occasionally a majority or all.
 *
 * @param stopsNodes whether the affected nodes cannot work meanwhile
 */
record NodeFault(
        String name, boolean stopsNodes, BiConsumer<FaultTarget, String> hit, BiConsumer<FaultTarget, String> mend)
        implements FaultType {
    @Override
    public List<String> draw(List<String> all, RandomGenerator random) {
        return drawNodes(all, random);
    }

    @Override
    public List<String> stopped(List<String> what) {
        return stopsNodes ? what : List.of();
    }

    static List<String> drawNodes(List<String> all, RandomGenerator random) {
        var nodes = FaultArguments.shuffled(all, random);
        int count = nodes.size();
        int struck = switch (random.nextInt(8)) {
            case 0 -> count;
            case 1 -> count / 2 + 1;
            case 2, 3, 4 -> Math.max(1, (count - 1) / 2);
            default -> 1;
        };
        return List.copyOf(nodes.subList(0, struck));
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        FaultArguments.checkNodes(name, what, target.nodes());

        what.forEach(node -> hit.accept(target, node));
        return FaultArguments.group(what);
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        what.forEach(node -> mend.accept(target, node));
    }
}
