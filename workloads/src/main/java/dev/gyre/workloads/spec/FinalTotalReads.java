package dev.gyre.workloads.spec;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CounterInput;
import dev.gyre.core.checker.CounterOutput;
import dev.gyre.core.checker.Keyed;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** The final reads of {@code keyed-totals}: one worker per node reads each total, until it gets a reply or many reads in a row have failed. */
final class FinalTotalReads implements Generator<Keyed<String, CounterInput>> {
    /** The cluster had time to recover, so a node that fails this many reads will not answer. */
    private static final int UNANSWERED_MAX = 20;

    private final SortedSet<Long> keys;
    private final int readers;
    private final SortedMap<Integer, Place> places = new TreeMap<>();

    /** The position of a worker. */
    private static final class Place {
        private long next;
        private int unanswered;
    }

    /**
     * Creates the generator.
     *
     * @param keys a live view of the keys used in the run
     * @param nodes the number of nodes; workers are assigned to nodes round-robin, so that many workers read
     */
    FinalTotalReads(SortedSet<Long> keys, int nodes) {
        this.keys = keys;
        this.readers = nodes;
    }

    @Override
    public Optional<Keyed<String, CounterInput>> next(int worker) {
        var place = places.computeIfAbsent(worker, first -> new Place());
        var rest = keys.tailSet(place.next);
        if (worker >= readers || rest.isEmpty() || place.unanswered >= UNANSWERED_MAX) {
            return Optional.empty();
        }
        place.next = rest.first();
        return Optional.of(new Keyed<>(Long.toString(place.next), new CounterInput.Read(true)));
    }

    /** Called with the outcome of each final read of a worker. */
    void ended(int worker, Outcome<CounterOutput> outcome) {
        var place = places.computeIfAbsent(worker, first -> new Place());
        if (outcome instanceof Outcome.Ok) {
            place.next++;
            place.unanswered = 0;
        } else {
            place.unanswered++;
        }
    }
}
