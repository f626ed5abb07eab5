package dev.gyre.core.simulation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Delays single messages for long, while all others pass, and delivers them when they are most likely to be mistaken for new ones.
 *
 * <p>At most one message of each type strays on a link at a time. Frequent types therefore lose next to nothing, and rare ones,
 * such as votes, stray often. A stray message arrives when its receiver <em>takes up</em> an exchange, which shows in a type of
 * message that it has not sent or received for a while. So a vote of one election arrives in the next.
 */
final class StrayMessages {
    /** A type of message is new after this part of the longest delay, and a stray message is old enough to arrive. */
    private static final int PAUSES_PER_DELAY = 16;

    private final Timeline timeline;
    private final double share;
    private final long delayMaxNanos;
    private final Function<Letter, RandomGenerator> dice;
    private final BiPredicate<String, String> connects;
    private final List<Stray> strays = new ArrayList<>();
    private final Map<Route, Long> lastSeenNanos = new LinkedHashMap<>();

    private record Route(String src, String dest, String type) {}

    private record Stray(Route route, long sinceNanos, Runnable delivery, Timeline.Handle deadline) {}

    /**
     * Creates a fault that has delayed nothing yet.
     *
     * @param share the probability that a message strays, if no other of its type does on its link
     * @param dice returns the numbers for the decisions about a message
     * @param connects tells whether the link from one node to another works
     */
    StrayMessages(
            Timeline timeline,
            double share,
            long delayMaxNanos,
            Function<Letter, RandomGenerator> dice,
            BiPredicate<String, String> connects) {
        this.timeline = timeline;
        this.share = share;
        this.delayMaxNanos = delayMaxNanos;
        this.dice = dice;
        this.connects = connects;
    }

    /** Takes note of a message that is about to arrive, and returns whether its delivery has been put off. */
    boolean delays(Letter letter, Runnable delivery) {
        var route = new Route(letter.src(), letter.dest(), letter.type());
        long now = timeline.nowNanos();
        long pauseStart = now - delayMaxNanos / PAUSES_PER_DELAY;
        var random = dice.apply(letter);
        var last = lastSeenNanos.put(route, now);
        if (last == null || last < pauseStart) {
            for (var stray : List.copyOf(strays)) {
                if (stray.sinceNanos < pauseStart && fits(stray.route, route) && random.nextBoolean()) {
                    release(stray.route);
                }
            }
        }
        if (random.nextDouble() >= share || find(route) >= 0) {
            return false;
        }
        strays.add(new Stray(route, now, delivery, timeline.after(delayMaxNanos, () -> release(route))));
        return true;
    }

    /** Returns whether a stray message could be taken for the answer to a new one, or for its successor. */
    private boolean fits(Route stray, Route fresh) {
        return (stray.dest.equals(fresh.src) || (stray.dest.equals(fresh.dest) && stray.type.equals(fresh.type)))
                && connects.test(stray.src, stray.dest);
    }

    private int find(Route route) {
        for (int i = 0; i < strays.size(); i++) {
            if (strays.get(i).route.equals(route)) {
                return i;
            }
        }
        return -1;
    }

    /** Delivers a stray message after the one that is arriving. */
    private void release(Route route) {
        var stray = strays.remove(find(route));
        stray.deadline.cancel();
        timeline.after(0, stray.delivery);
    }

    /** Delivers all stray messages. */
    void releaseAll() {
        List.copyOf(strays).forEach(stray -> release(stray.route));
    }
}
