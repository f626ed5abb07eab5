package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import java.util.OptionalLong;

/**
 * A record of the events of a run, as a rolling hash. Comparing the hashes of two runs
 * shows whether they were identical.
 *
 * <p>The hash covers times, message ids and names, but not payloads; a {@link Transcript} covers those. It does
 * not use {@code hashCode}, so it is the same on every JDK.
 *
 * @hidden
 */
@Internal
public final class Trace implements SimulatedNetwork.Observer {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final Timeline timeline;
    private long hash = 0x6A09E667F3BCC909L;
    private long events;

    /**
     * Creates an empty trace.
     *
     * @param timeline the source of the events' times
     */
    public Trace(Timeline timeline) {
        this.timeline = timeline;
    }

    @Override
    public void sent(long number, Letter letter) {
        letter("sent", letter);
    }

    @Override
    public void received(long number, Letter letter) {
        letter("received", letter);
    }

    @Override
    public void dropped(long number, Letter letter, String reason) {
        letter(reason, letter);
    }

    private void letter(String what, Letter letter) {
        begin(what);
        mix(letter.src());
        mix(letter.dest());
        mix(letter.type());
        mix(letter.msgId());
        mix(letter.inReplyTo());
    }

    /**
     * Records an event other than a message, such as a fault.
     *
     * @param what the category of the event
     * @param detail its description
     */
    public void event(String what, String detail) {
        begin(what);
        mix(detail);
    }

    private void begin(String what) {
        events++;
        mix(timeline.nowNanos());
        mix(what);
    }

    private void mix(String text) {
        for (int i = 0; i < text.length(); i++) {
            mix(text.charAt(i));
        }
        mix(text.length());
    }

    private void mix(OptionalLong id) {
        mix(id.isPresent() ? id.getAsLong() : Long.MIN_VALUE);
    }

    private void mix(long value) {
        hash = (hash ^ value) * MULTIPLIER;
        hash ^= hash >>> 29;
    }

    /** Returns the hash of all events so far. */
    public long hash() {
        return hash;
    }

    /** Returns the number of events so far. */
    public long events() {
        return events;
    }
}
