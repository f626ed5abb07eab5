package dev.gyre.stream.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The leader's view of the links between workers that do not work.
 *
 * <p>Each heartbeat names the workers that its sender cannot reach. Such a link is <i>down</i>, which a crash or a pause of the
 * other worker explains as well. It is <i>cut</i> once it has stayed down while both workers kept giving signs of life. A cut
 * takes a worker out of the job, whereas a link that is merely down only keeps a spare from joining.
 *
 * <p>This is soft state. Links keep retrying, so workers go on reporting a cut until it heals, also to a new leader.
 */
final class LinkCuts {
    /** A worker without a sign of life for this long may have been paused. Shorter pauses do not break a link. */
    private static final Duration MIN_GAP = Duration.ofMillis(2500);

    /** A cut lasts for this many gaps, at least 10 seconds. A link that works is up again after 8 seconds at most. */
    private static final int GAPS_PER_CUT = 4;

    /** A link, whose ends are in ascending order. */
    record Pair(int first, int second) {}

    private static final class Outage {
        long sinceNanos;
        boolean isCut;

        Outage(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private final ControlState state;
    private final long gapNanos;

    /** The links that are down, by the worker that reports them and the one that it cannot reach. */
    private final SortedMap<Integer, SortedMap<Integer, Outage>> outages = new TreeMap<>();

    /** The time of each worker's last sign of life. */
    private final SortedMap<Integer, Long> seenNanos = new TreeMap<>();

    LinkCuts(ControlState state, Duration heartbeatTimeout) {
        this.state = state;
        this.gapNanos = Math.max(MIN_GAP.toNanos(), heartbeatTimeout.toNanos() / 2);
    }

    void forget() {
        outages.clear();
        seenNanos.clear();
    }

    /** Handles the heartbeat of a live worker. */
    void report(int worker, Report.LinkView view, long nowNanos) {
        saw(worker, nowNanos);
        view.reachableLost().forEach(other -> saw(other, nowNanos));
        outages.keySet().removeIf(reporter -> !state.isAlive(reporter));
        var before = outages.remove(worker);
        for (int other : view.unreachable()) {
            var seen = seenNanos.get(other);
            if (state.isAlive(other) || (seen != null && nowNanos - seen <= gapNanos)) {
                var known = before == null ? null : before.get(other);
                var outage = known == null ? new Outage(nowNanos) : known;
                outage.isCut |= seen != null && seen - outage.sinceNanos >= GAPS_PER_CUT * gapNanos;
                outages.computeIfAbsent(worker, none -> new TreeMap<>()).put(other, outage);
            }
        }
    }

    private void saw(int worker, long nowNanos) {
        var before = seenNanos.put(worker, nowNanos);
        if (before == null || nowNanos - before > gapNanos) {
            outages.forEach((reporter, own) -> own.forEach((other, outage) -> {
                if (reporter == worker || other == worker) {
                    outage.sinceNanos = nowNanos;
                }
            }));
        }
    }

    /** Returns the links that are cut, in ascending order. */
    SortedSet<Pair> all() {
        var all = new TreeSet<>(Comparator.comparingInt(Pair::first).thenComparingInt(Pair::second));
        outages.forEach((reporter, own) -> own.forEach((other, outage) -> {
            if (outage.isCut) {
                all.add(new Pair(Math.min(reporter, other), Math.max(reporter, other)));
            }
        }));
        return all;
    }

    /** Returns the cut links between some workers. */
    List<Pair> among(Collection<Integer> workers) {
        return outages.isEmpty()
                ? List.of()
                : all().stream()
                        .filter(pair -> workers.contains(pair.first()) && workers.contains(pair.second()))
                        .toList();
    }

    /**
     * Leaves out workers until no link between the others is cut. Current workers are preferred to spare ones.
     *
     * @param isCautious whether a spare is also left out for a link that is merely down
     */
    List<Integer> connected(List<Integer> workers, boolean isCautious) {
        var kept = new ArrayList<>(workers);
        if (!outages.isEmpty()) {
            var current = state.workers();
            leaveOut(kept, (one, other) -> current.contains(one) && current.contains(other) && isCut(one, other));
            leaveOut(
                    kept,
                    (one, other) -> !current.contains(one) && (isCautious ? isDown(one, other) : isCut(one, other)));
        }
        return kept;
    }

    /** Begins with the worker that has the most links down, so that one node with several cuts costs one worker. */
    private void leaveOut(List<Integer> kept, BiPredicate<Integer, Integer> yieldsTo) {
        Comparator<Integer> byLinksDown = Comparator.comparingLong(
                one -> kept.stream().filter(other -> isDown(one, other)).count());
        while (true) {
            var worst = kept.stream()
                    .filter(one -> kept.stream().anyMatch(other -> yieldsTo.test(one, other)))
                    .max(byLinksDown.thenComparing(Comparator.naturalOrder()));
            if (worst.isEmpty()) {
                return;
            }
            kept.removeIf(worst.get()::equals);
        }
    }

    private boolean isDown(int one, int other) {
        return has(one, other, outage -> true) || has(other, one, outage -> true);
    }

    private boolean isCut(int one, int other) {
        return has(one, other, outage -> outage.isCut) || has(other, one, outage -> outage.isCut);
    }

    private boolean has(int reporter, int other, Predicate<Outage> condition) {
        var own = outages.get(reporter);
        var outage = own == null ? null : own.get(other);
        return outage != null && condition.test(outage);
    }
}
