package dev.gyre.stream.autoscale;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;

/** The latest samples of a job, as far back as its counters are continuous and the window reaches. */
final class SampleWindow {
    /** The most samples in a window. Those that follow each other more closely are skipped. */
    private static final int MAX_SAMPLES = 64;

    private final long lengthNanos;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    /** The load in each half of a full window. */
    record Halves(Load older, Load newer) {}

    SampleWindow(Duration length) {
        this.lengthNanos = length.toNanos();
    }

    void clear() {
        samples.clear();
    }

    void add(Sample sample) {
        var last = samples.peekLast();
        if (last != null && !sample.continues(last)) {
            samples.clear();
        } else if (last != null && sample.atNanos() - last.atNanos() < lengthNanos / MAX_SAMPLES) {
            return;
        }
        samples.add(sample);
        middle().flatMap(this::halfBefore)
                .ifPresent(first -> samples.removeIf(old -> old.atNanos() - first.atNanos() < 0));
    }

    /** Returns the load in the two halves, or nothing while the samples do not cover the window. */
    Optional<Halves> halves(Duration catchUp) {
        return middle().flatMap(middle -> halfBefore(middle)
                .flatMap(first -> Load.between(first, middle, catchUp))
                .flatMap(older ->
                        Load.between(middle, samples.getLast(), catchUp).map(newer -> new Halves(older, newer))));
    }

    private Optional<Sample> middle() {
        return Optional.ofNullable(samples.peekLast()).flatMap(this::halfBefore);
    }

    /** Returns the latest sample that is at least half a window older than {@code later}. */
    private Optional<Sample> halfBefore(Sample later) {
        return samples.stream()
                .filter(sample -> later.atNanos() - sample.atNanos() >= lengthNanos / 2)
                .reduce((one, next) -> next);
    }
}
