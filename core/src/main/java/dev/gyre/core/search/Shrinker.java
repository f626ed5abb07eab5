package dev.gyre.core.search;

import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.ScheduledFault;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Shrinks a failing run. It removes faults, then requests, then nodes and clients, then time, as long as the run fails
 * in the same way, and repeats this until nothing more can be removed or its budget is spent. When no single fault can be removed,
 * it tries them in groups.
 *
 * @param <S> the script of a run
 */
public final class Shrinker<S extends Shrinkable<S>> {
    /** The bisection for the end of a run stops at this fraction of its length. */
    private static final int END_PRECISION = 32;

    /** The lengths that are tried for a long outage. Neighbours leave periodic timers in different phases. */
    private static final List<Integer> OUTAGE_SECONDS = List.of(1, 2, 3, 4, 5, 10, 20, 30, 100, 200, 300, 1_000);

    private final Predicate<S> reproduces;
    private final ShrinkBudget budget;

    /** The scripts already found not to reproduce the failure. */
    private final Set<S> useless = new HashSet<>();

    private S smallest;

    private Shrinker(S failing, Predicate<S> reproduces, ShrinkBudget budget) {
        this.smallest = failing;
        this.reproduces = reproduces;
        this.budget = budget;
    }

    /**
     * Returns the smallest script found that fails as {@code failing} does.
     *
     * @param reproduces runs a script, and returns whether it fails in the same way
     */
    public static <S extends Shrinkable<S>> S shrink(S failing, Predicate<S> reproduces, ShrinkBudget budget) {
        return new Shrinker<>(failing, reproduces, budget).shrink();
    }

    private S shrink() {
        shortenOutages();
        cutEnd();
        S before;
        do {
            before = smallest;
            reduce(new Shrinkable.Part<S, ScheduledFault>(Shrinkable::faults, Shrinkable::withFaults));
            IntStream.range(0, smallest.faults().size()).forEach(this::reduceTargets);
            shortenOutages();
            smallest.parts().forEach(this::reduce);
            tryEach(Shrinkable::smallerClusters);
            tryEach(Shrinkable::shorterTimes);
            if (smallest.equals(before)) {
                joinFaults();
            }
            if (smallest.equals(before)) {
                removeRanges();
            }
        } while (!budget.isSpent() && !smallest.equals(before));
        return smallest;
    }

    /** Makes a script the smallest if it reproduces the failure, and returns whether it has done so. */
    private boolean keepIfFailing(S script) {
        if (script.equals(smallest) || useless.contains(script) || !budget.takeRun(smallest::describeSize)) {
            return false;
        }
        if (!reproduces.test(script)) {
            useless.add(script);
            return false;
        }
        smallest = script;
        return true;
    }

    /** Cuts off the end of the run by bisection. This comes early, because it makes all further attempts cheaper. */
    private void cutEnd() {
        long precisionNanos = smallest.timeLimitNanos() / END_PRECISION + 1;
        long passesNanos = 0;
        while (!budget.isSpent() && smallest.timeLimitNanos() - passesNanos > precisionNanos) {
            long middleNanos = (passesNanos + smallest.timeLimitNanos()) / 2;
            if (!keepIfFailing(smallest.until(middleNanos))) {
                passesNanos = middleNanos;
            }
        }
    }

    /** Gives each long outage the shortest length that still fails. An outage has most of the steps of its run. */
    private void shortenOutages() {
        for (int i = 0; i < smallest.faults().size(); i++) {
            var fault = smallest.faults().get(i);
            if (!fault.fault().equals(Faults.LONG_OUTAGE)) {
                continue;
            }
            for (int seconds : OUTAGE_SECONDS) {
                if (seconds >= Faults.outageSeconds(fault)
                        || keepIfFailing(withFault(i, fault.on(List.of(Integer.toString(seconds)))))) {
                    break;
                }
            }
        }
    }

    /** Replaces two successive faults of one kind by either of them, for the time of both. */
    private void joinFaults() {
        for (int second = smallest.faults().size() - 1; second > 0; second--) {
            var faults = smallest.faults();
            var later = faults.get(second);
            int first = second - 1;
            while (first >= 0 && !faults.get(first).fault().equals(later.fault())) {
                first--;
            }
            if (first >= 0) {
                var joined = faults.get(first).at(faults.get(first).fromNanos(), later.untilNanos());
                for (var either : List.of(joined, joined.on(later.what()))) {
                    var fewer = new ArrayList<>(faults);
                    fewer.set(first, either);
                    fewer.remove(second);
                    if (keepIfFailing(smallest.withFaults(fewer))) {
                        break;
                    }
                }
            }
        }
    }

    /** Removes consecutive faults whose effects cancel out, such as two changes of the leader, wherever they begin. */
    private void removeRanges() {
        var faults = smallest.faults();
        for (int length = faults.size() - 1; length > 1; length--) {
            for (int from = 0; from + length <= faults.size() && !budget.isSpent(); from++) {
                var fewer = new ArrayList<>(faults);
                fewer.subList(from, from + length).clear();
                if (keepIfFailing(smallest.withFaults(fewer))) {
                    return;
                }
            }
        }
    }

    private S withFault(int index, ScheduledFault fault) {
        var faults = new ArrayList<>(smallest.faults());
        faults.set(index, fault);
        return smallest.withFaults(faults);
    }

    private void tryEach(Function<S, List<UnaryOperator<S>>> pass) {
        if (!budget.isSpent()) {
            var changes = pass.apply(smallest).iterator();
            while (changes.hasNext() && !budget.isSpent()) {
                keepIfFailing(changes.next().apply(smallest));
            }
        }
    }

    private <E> void reduce(Shrinkable.Part<S, E> part) {
        Reduction.smallest(
                part.elements().apply(smallest),
                fewer -> keepIfFailing(part.with().apply(smallest, fewer)),
                budget::isSpent);
    }

    /** Removes as many targets from one fault as possible. Those of a partition are all nodes, in a meaningful order. */
    private void reduceTargets(int index) {
        var fault = smallest.faults().get(index);
        if (fault.what().size() > 1 && !fault.fault().equals("partition")) {
            Reduction.smallest(
                    fault.what(),
                    fewer -> !fewer.isEmpty() && keepIfFailing(withFault(index, fault.on(fewer))),
                    budget::isSpent);
        }
    }
}
