package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A fault of individual messages. Its targets are either a random share of all messages, or routes such as
 * {@code n0>n1:vote}, each of which selects the messages of one type on one link.
 *
 * @param atRandom the fault for a random share
 * @param fate what happens to the messages on a route
 */
record MessageFault(FaultType atRandom, SimulatedNetwork.Fate fate) implements FaultType {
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
        if (!hasRoutes(what)) {
            return atRandom.inject(target, what);
        }
        var routes = what.stream().<Predicate<Letter>>map(text -> parse(text, target.nodes())::carries);
        target.network().intercept(fate, routes.reduce(Predicate::or).orElseThrow());
        return "of " + FaultArguments.group(what);
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        if (hasRoutes(what)) {
            target.network().release(fate);
        } else {
            atRandom.heal(target, what);
        }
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
