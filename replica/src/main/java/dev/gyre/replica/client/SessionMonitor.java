package dev.gyre.replica.client;

import dev.gyre.replica.SessionState;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Derives the {@link SessionState} of a client from the requests that the group confirms, and reports its changes.
 *
 * <p>The leader stamps a request after the client has sent it, and the replicated time is never ahead of real time. So a
 * session lasts for at least its timeout from the moment at which a confirmed request was <em>sent</em>. The client
 * counts two thirds of that on its own clock, and needs nobody's help to report the end.
 *
 * <p>This class is thread-safe, because its timers have to fire while the client's thread is blocked. Listeners run
 * under its lock, and must only hand the report on.
 */
public final class SessionMonitor {
    // In intervals between keep-alives, of which a session timeout has three.
    private static final int SUSPENDED_AFTER = 2;
    private static final int LOST_AFTER = 5;

    private final List<ObjLongConsumer<SessionState>> listeners = new ArrayList<>();
    private Clock clock;
    private SessionState state = SessionState.LOST;
    private long session;
    private long intervalNanos;
    private long confirmedNanos;
    private Runnable cancelTimer = () -> {};

    SessionMonitor(Clock clock) {
        this.clock = clock;
    }

    /** Replaces the transport's clock with one that has a thread of its own, before the first session is opened. */
    public synchronized void use(Clock independent) {
        clock = independent;
    }

    /** Adds a listener, which first receives the state of the open session, if there is one. */
    public synchronized void addListener(ObjLongConsumer<SessionState> listener) {
        listeners.add(listener);
        if (state != SessionState.LOST) {
            listener.accept(state, session);
        }
    }

    /** Returns the time for {@link #confirmed}. */
    synchronized long nowNanos() {
        return clock.nowNanos();
    }

    /** Begins to monitor a session. Nothing is tied to it before its first command, which is sent later than this. */
    synchronized void opened(Wire.Opened opened) {
        session = opened.session();
        intervalNanos = opened.keepAliveNanos();
        confirmedNanos = clock.nowNanos();
        change(SessionState.CONNECTED);
        check();
    }

    /** Takes note that a request which was sent at the given time has kept the session alive. */
    synchronized void confirmed(long sentNanos) {
        confirmedNanos += Math.max(0, sentNanos - confirmedNanos);
        if (state == SessionState.SUSPENDED) {
            check();
        }
    }

    private synchronized void check() {
        cancelTimer.run();
        if (state == SessionState.LOST || intervalNanos == 0) {
            return;
        }
        long silentNanos = clock.nowNanos() - confirmedNanos;
        long intervals = silentNanos / intervalNanos;
        if (intervals >= SUSPENDED_AFTER) {
            change(SessionState.SUSPENDED);
        } else if (state == SessionState.SUSPENDED) {
            change(SessionState.RECONNECTED);
        }
        // Without a listener, nobody would learn that the session has been given up, and it may outlast the outage.
        if (intervals >= LOST_AFTER && !listeners.isEmpty()) {
            change(SessionState.LOST);
        } else {
            cancelTimer = clock.after(Duration.ofNanos(intervalNanos - silentNanos % intervalNanos), this::check);
        }
    }

    synchronized boolean isLost() {
        return state == SessionState.LOST;
    }

    /** Takes note that the group has ended the session, or that the client cannot continue it. */
    public synchronized void ended() {
        cancelTimer.run();
        change(SessionState.LOST);
    }

    /** Stops monitoring without a report, because the application is closing the client. */
    synchronized void close() {
        cancelTimer.run();
        state = SessionState.LOST;
    }

    private void change(SessionState next) {
        if (state != next) {
            state = next;
            listeners.forEach(listener -> listener.accept(next, session));
        }
    }
}
