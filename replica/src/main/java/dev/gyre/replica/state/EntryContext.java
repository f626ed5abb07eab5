package dev.gyre.replica.state;

import dev.gyre.replica.Context;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.Published;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** The context of one entry, which its timers and its command share, or that of a query. */
final class EntryContext<C, R> implements Context<C, R> {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

    /** Far beyond any replicated time, and yet small enough that a deadline does not overflow. */
    private static final Duration MAX_DELAY = Duration.ofNanos(Long.MAX_VALUE / 2);

    private final Ledger ledger;
    private final Codecs<C, R> codecs;
    private boolean isWritable;
    private long randomState;

    EntryContext(Ledger ledger, Codecs<C, R> codecs, boolean isWritable) {
        this.ledger = ledger;
        this.codecs = codecs;
        this.isWritable = isWritable;
        this.randomState = mix(ledger.group + mix(ledger.index));
    }

    /** The finalizer of SplitMix64. It is spelled out because the JDK's generators may change between releases. */
    private static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }

    /** Ends the entry, so that a machine that has kept the context cannot change the ledger. */
    void close() {
        isWritable = false;
    }

    private void requireWritable(String method) {
        if (!isWritable) {
            throw new IllegalStateException(
                    "Context." + method + " must not be called by a query, or after Machine.apply has returned");
        }
    }

    @Override
    public long index() {
        return ledger.index;
    }

    @Override
    public Duration time() {
        return Duration.ofNanos(ledger.sessions.timeNanos());
    }

    @Override
    public int version() {
        return ledger.version;
    }

    @Override
    public RandomGenerator random() {
        requireWritable("random");
        return () -> {
            randomState += GOLDEN_GAMMA;
            return mix(randomState);
        };
    }

    @Override
    public void schedule(String key, Duration delay, C command) {
        requireWritable("schedule");
        if (!delay.isPositive()) {
            throw new IllegalArgumentException("timer \"" + key + "\": the delay must be positive, but was " + delay);
        }
        long deadline = ledger.sessions.timeNanos() + (delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY).toNanos();
        ledger.timers.put(new TimerTable.Pending(key, deadline, Encoded.of(command, codecs.commands())));
    }

    @Override
    public boolean cancel(String key) {
        requireWritable("cancel");
        return ledger.timers.cancel(key);
    }

    @Override
    public void publish(String topic, R event) {
        requireWritable("publish");
        ledger.events.add(new Published<>(ledger.index, topic, Encoded.of(event, codecs.replies())));
    }
}
