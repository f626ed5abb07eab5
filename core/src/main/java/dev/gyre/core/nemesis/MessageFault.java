package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A fault of individual messages. Its targets are a random share of all messages; or routes such as
 * {@code n0>n1:vote}, each of which selects the messages of one type on one link; or {@code stray:0.2:4000}, which delays single
 * messages with that probability by up to that many milliseconds.
 *
 * @param atRandom the fault for a random share
 * @param fate what happens to the messages on a route
 */
record MessageFault(FaultType atRandom, SimulatedNetwork.Fate fate) implements FaultType {
    static final String STRAY = "stray" + FaultArguments.SEPARATOR;

    private record Route(String src, String dest, String type) {
        boolean carries(Letter letter) {
            return type.equals(letter.type()) && src.equals(letter.src()) && dest.equals(letter.dest());
        }
    }

    /** Returns the route from a node that has the receiver and the type of a message. */
    static String route(String src, Letter letter) {
        return src + LinkFault.TO + letter.dest() + FaultArguments.SEPARATOR + letter.type();
    }

    @Override
    public String name() {
        return atRandom.name();
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return atRandom.draw(nodes, random);
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        if (strays(what)) {
            var parts = FaultArguments.parts(name(), what, STRAY + "0.2:4000");
            long millis = (long) FaultArguments.number(name(), parts.getLast());
            target.network().stray(fate, FaultArguments.number(name(), parts.get(1)), millis * 1_000_000);
            return "of single messages between nodes, by up to " + millis + " ms";
        }
        if (!hasRoutes(what)) {
            return atRandom.inject(target, what);
        }
        var routes = what.stream().<Predicate<Letter>>map(text -> parse(text, target.nodes())::carries);
        target.network().intercept(fate, routes.reduce(Predicate::or).orElseThrow());
        return "of " + FaultArguments.group(what);
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        if (hasRoutes(what) || strays(what)) {
            target.network().release(fate);
        } else {
            atRandom.heal(target, what);
        }
    }

    private boolean strays(List<String> what) {
        return fate != SimulatedNetwork.Fate.LOST
                && what.size() == 1
                && what.getFirst().startsWith(STRAY);
    }

    private static boolean hasRoutes(List<String> what) {
        return !what.isEmpty() && what.getFirst().contains(LinkFault.TO);
    }

    private Route parse(String text, List<String> nodes) {
        int arrow = text.indexOf(LinkFault.TO);
        int colon = text.indexOf(FaultArguments.SEPARATOR, arrow);
        if (arrow < 0 || colon < 0) {
            throw new IllegalArgumentException(
                    "the fault " + name() + " needs routes such as n0>n1:vote, not \"" + text + "\"");
        }
        var route = new Route(text.substring(0, arrow), text.substring(arrow + 1, colon), text.substring(colon + 1));
        FaultArguments.checkNodes(name(), List.of(route.src(), route.dest()), nodes);
        return route;
    }
}
