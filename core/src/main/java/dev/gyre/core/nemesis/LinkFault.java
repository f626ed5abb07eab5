package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.SimulatedNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A fault of directed links between nodes. It affects at least one link and at most as many as there are nodes. */
record LinkFault(String name, LinkFault.OnLink hit, LinkFault.OnLink mend) implements FaultType {
    /** Separates the two ends of a link in a target. */
    static final String TO = ">";

    private record Link(String src, String dest) {
        @Override
        public String toString() {
            return src + TO + dest;
        }

        static Link of(String fault, String text) {
            int middle = text.indexOf(TO);
            if (middle < 0) {
                throw new IllegalArgumentException(
                        "the fault " + fault + " needs links such as n0>n1, not \"" + text + "\"");
            }
            return new Link(text.substring(0, middle), text.substring(middle + TO.length()));
        }
    }

    /** An action on one directed link. */
    @FunctionalInterface
    interface OnLink {
        void apply(SimulatedNetwork network, String src, String dest);
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        if (nodes.size() < 2) {
            return List.of();
        }
        var links = new ArrayList<Link>();
        int count = 1 + random.nextInt(nodes.size());
        while (links.size() < count) {
            var ends = FaultArguments.shuffled(nodes, random);
            links.add(new Link(ends.get(0), ends.get(1)));
        }
        return links.stream().distinct().map(Link::toString).toList();
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        if (what.isEmpty()) {
            return FaultArguments.NO_LINKS;
        }
        var victims = what.stream().map(link -> Link.of(name, link)).toList();
        victims.forEach(link -> FaultArguments.checkNodes(name, List.of(link.src, link.dest), target.nodes()));
        victims.forEach(link -> hit.apply(target.network(), link.src, link.dest));
        return FaultArguments.group(what);
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        what.stream()
                .map(link -> Link.of(name, link))
                .forEach(link -> mend.apply(target.network(), link.src, link.dest));
    }
}
