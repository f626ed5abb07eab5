package dev.gyre.net;

import java.time.Duration;

/** Tracks the open requests and the silence of a client connection, and decides when to close it. For one thread. */
final class ClientActivity {
    /** The interval between calls of {@link #tick}. */
    static final Duration TICK = Duration.ofSeconds(1);

    /** While the node turns clients away, those that have been idle for this long make room. */
    private static final Duration IDLE_WHEN_FULL = Duration.ofMinutes(1);

    /** A service need not answer, so open requests cannot protect a silent connection for ever. */
    private static final Duration UNANSWERED = Duration.ofMinutes(10);

    /** A half-close looks the same as a client that has gone, so its answers are not awaited for long. */
    private static final Duration UNANSWERED_AFTER_INPUT = Duration.ofSeconds(30);

    /** The same, if the client may want no answer at all, or if its place is needed. */
    private static final Duration BRIEFLY_AFTER_INPUT = Duration.ofSeconds(3);

    private final Duration idleTimeout;
    private long openWithId;
    private long openWithoutId;
    private boolean isInputClosed;
    private long silentTicks;

    /** @param idleTimeout zero means none */
    ClientActivity(Duration idleTimeout) {
        this.idleTimeout = idleTimeout;
    }

    void received() {
        silentTicks = 0;
    }

    /** Records a request for the node. One without an id may get an answer, or may need none. */
    void requested(boolean hasId) {
        if (hasId) {
            openWithId++;
        } else {
            openWithoutId++;
        }
    }

    void sent(int replies, int others) {
        silentTicks = 0;
        openWithId = Math.max(0, openWithId - replies);
        openWithoutId = Math.max(0, openWithoutId - others);
    }

    void inputClosed() {
        isInputClosed = true;
    }

    boolean hasOpenRequests() {
        return openWithId > 0;
    }

    /** Returns whether the client will send nothing more, and has all its answers. */
    boolean isFinished() {
        return isInputClosed && openWithId == 0 && openWithoutId == 0;
    }

    /**
     * Advances the time, and returns whether the connection has been silent for too long.
     *
     * @param isFull whether the node has no room for further clients
     */
    boolean tick(boolean isFull) {
        var silence = TICK.multipliedBy(silentTicks++); // the first tick may follow the last activity at once
        if (isInputClosed) {
            return silence.compareTo(hasOpenRequests() && !isFull ? UNANSWERED_AFTER_INPUT : BRIEFLY_AFTER_INPUT) >= 0;
        }
        if (hasOpenRequests() && silence.compareTo(UNANSWERED) < 0) {
            return false;
        }
        return (isFull && silence.compareTo(IDLE_WHEN_FULL) >= 0)
                || (!idleTimeout.isZero() && silence.compareTo(idleTimeout) >= 0);
    }
}
