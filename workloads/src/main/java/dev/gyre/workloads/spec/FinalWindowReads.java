package dev.gyre.workloads.spec;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CounterInput;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.WindowOutput;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The final reads of {@code windowed-totals}: one worker per node reads each key until the reply includes the last window with an
 * acknowledged add. The next read is the final one. After many incomplete replies, the next read is final anyway.
 */
final class FinalWindowReads implements Generator<Keyed<String, CounterInput>> {
    /** The cluster had time to recover, and a window ends a second after its start: a node that still lacks data after so many reads has lost it. */
    private static final int READS_MAX = 200;

    private final SortedMap<Long, Long> lastWindows;
    private final int readers;
    private final SortedMap<Integer, Place> places = new TreeMap<>();

    /** The position of a worker. */
    private static final class Place {
        private long next;
        private int reads;
        private boolean isShown;
    }

    /**
     * Creates the generator.
     *
     * @param lastWindows a live view of each key's last window with an acknowledged add, or {@code Long.MIN_VALUE} if
     *     it has none
     * @param nodes the number of nodes; workers are assigned to nodes round-robin, so that many workers read
     */
    FinalWindowReads(SortedMap<Long, Long> lastWindows, int nodes) {
        this.lastWindows = lastWindows;
        this.readers = nodes;
    }

    @Override
    public Optional<Keyed<String, CounterInput>> next(int worker) {
        var place = places.computeIfAbsent(worker, first -> new Place());
        var rest = lastWindows.tailMap(place.next);
        if (worker >= readers || rest.isEmpty()) {
            return Optional.empty();
        }
        place.next = rest.firstKey();
        boolean isFinal = place.isShown || place.reads >= READS_MAX;
        return Optional.of(new Keyed<>(Long.toString(place.next), new CounterInput.Read(isFinal)));
    }

    /** Called with the outcome of each read of a worker. Ignored until the final reads. */
    void ended(int worker, long key, boolean wasFinal, Outcome<WindowOutput> outcome) {
        var place = places.get(worker);
        if (place == null || place.next != key) { // a read may be retried after the worker has moved on
            return;
        }
        place.reads++;
        boolean isOver = wasFinal && (outcome instanceof Outcome.Ok || place.reads >= 2 * READS_MAX);
        if (isOver) {
            place.next++;
            place.reads = 0;
            place.isShown = false;
        } else if (outcome instanceof Outcome.Ok<WindowOutput>(WindowOutput.Windows(var totals))) {
            long last = lastWindows.getOrDefault(place.next, Long.MIN_VALUE);
            place.isShown = last == Long.MIN_VALUE || (!totals.isEmpty() && totals.lastKey() >= last);
        }
    }
}
