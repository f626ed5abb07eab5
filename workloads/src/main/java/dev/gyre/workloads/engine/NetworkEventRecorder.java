package dev.gyre.workloads.engine;

import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.core.simulation.Trace;
import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts and traces the messages of a run. It creates journal entries only if the observer wants them, because that
 * requires encoding each message as JSON.
 */
final class NetworkEventRecorder implements SimulatedNetwork.Observer {
    /**
     * The maximum number of journal entries for one instant. Messages that circle without latency would fill hundreds
     * of megabytes before the simulation gives up on them.
     */
    private static final int ENTRIES_PER_INSTANT_MAX = 50_000;

    private final Timeline timeline;
    private final RunObserver observer;
    private final NetworkCounts counts = new NetworkCounts();
    private final Trace trace;
    private final boolean isWatched;
    private final List<SimulatedNetwork.Observer> listeners = new ArrayList<>();
    private long instantNanos;
    private long entriesOfInstant;

    NetworkEventRecorder(Timeline timeline, RunObserver observer) {
        this.timeline = timeline;
        this.observer = observer;
        this.trace = new Trace(timeline);
        this.isWatched = observer.wantsMessages();
    }

    void addListener(SimulatedNetwork.Observer listener) {
        listeners.add(listener);
    }

    /** Counts a journal entry, and returns whether to create it. */
    private boolean admitsEntry() {
        if (!isWatched) {
            return false;
        }
        entriesOfInstant = timeline.nowNanos() == instantNanos ? entriesOfInstant + 1 : 1;
        instantNanos = timeline.nowNanos();
        if (entriesOfInstant == ENTRIES_PER_INSTANT_MAX + 1) {
            observer.note("the journal keeps only the first " + ENTRIES_PER_INSTANT_MAX + " events at "
                    + Phrases.seconds(instantNanos, 3));
        }
        return entriesOfInstant <= ENTRIES_PER_INSTANT_MAX;
    }

    NetworkCounts counts() {
        return counts;
    }

    /** Returns the trace, a hash of all events so far. */
    Trace trace() {
        return trace;
    }

    @Override
    public void sent(long number, Letter letter) {
        counts.sent(letter);
        trace.sent(number, letter);
        listeners.forEach(listener -> listener.sent(number, letter));
        if (admitsEntry()) {
            observer.message(
                    new JournalEntry.Sent(timeline.nowNanos(), number, letter.src(), letter.dest(), letter.toBody()));
        }
    }

    @Override
    public void received(long number, Letter letter) {
        counts.received(letter);
        trace.received(number, letter);
        listeners.forEach(listener -> listener.received(number, letter));
        if (admitsEntry()) {
            observer.message(new JournalEntry.Received(
                    timeline.nowNanos(), number, letter.src(), letter.dest(), letter.toBody()));
        }
    }

    @Override
    public void dropped(long number, Letter letter, String reason) {
        trace.dropped(number, letter, reason);
        listeners.forEach(listener -> listener.dropped(number, letter, reason));
        if (admitsEntry()) {
            observer.message(new JournalEntry.Dropped(
                    timeline.nowNanos(), number, letter.src(), letter.dest(), letter.toBody(), reason));
        }
    }
}
