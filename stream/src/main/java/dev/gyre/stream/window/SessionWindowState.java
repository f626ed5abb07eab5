package dev.gyre.stream.window;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.DueQueue;
import dev.gyre.stream.state.DueTable;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.window.KeySessions.Session;
import java.util.Objects;
import java.util.Optional;

/**
 * The open sessions of one key group.
 *
 * <p>Every session is in one of two queues, by its end: first until it fires, and then until it closes. A session that
 * grows is not moved in the first queue; it is queued again when its old time comes up, so most records cause no work
 * there.
 *
 * <p><b>Sessions never overlap</b>, not even with closed ones. A key remembers where its last closed session ended for
 * one more gap, after which any record that could fall into that session is too late to open a new one. A key that is
 * not known assumes the latest end that it could have forgotten, so that a session cannot grow back that far.
 */
final class SessionWindowState extends WindowGroup {
    final DueTable<KeySessions> byKey;

    private final StateBackend backend;
    /** The gap less one nanosecond. */
    private final long reach;

    private final DueQueue<Session> pending;
    private final DueQueue<Session> fired;
    /** The keys without an open session, by the last nanosecond of a new session that overlaps a closed one. */
    private final DueQueue<KeySessions> idle;

    /**
     * The receiver of firing sessions. The operator implements it itself, since its specialised copies cannot use
     * lambdas.
     */
    @FunctionalInterface
    interface Listener {
        /** Emits the result of a session. */
        void fire(Session session);
    }

    SessionWindowState(StateBackend backend, long watermark, long lateness, long reach) {
        super(watermark, lateness);
        this.backend = backend.forGroup();
        this.byKey = this.backend.newDueTable(KeySessions.FORMAT);
        this.pending = byKey.newQueue();
        this.fired = byKey.newQueue();
        this.idle = byKey.newQueue();
        this.reach = reach;
    }

    @Override
    int size() {
        return byKey.size();
    }

    /** Adds a key about which nothing is known. The caller must then {@link #open} a session for it. */
    KeySessions addKey(Object key, int hash) {
        var sessions = new KeySessions(key, hash, EventTime.minus(closedThrough(), reach));
        byKey.add(sessions);
        return sessions;
    }

    /** Adds a session that is not closed and overlaps no other session of its key, and returns it. */
    Session open(KeySessions sessions, long start, long last, Object accumulator) {
        idle.remove(sessions);
        var session = sessions.add(start, last, accumulator);
        enqueue(session, hasEnded(last));
        return session;
    }

    private void enqueue(Session session, boolean isFired) {
        queueOf(session).remove(session);
        session.isFired = isFired;
        queueOf(session).schedule(session, session.last);
    }

    private DueQueue<Session> queueOf(Session session) {
        return session.isFired ? fired : pending;
    }

    /** Extends a session to cover the given range, and merges into it the later sessions that it then overlaps. */
    void extend(Session session, long start, long last, Aggregate<Object, Object, Object> aggregate) {
        if (start < session.start) {
            session.owner.moveStart(session, start);
        }
        session.last = Math.max(session.last, last);
        for (var next = session.next; next != null && next.start <= session.last; next = session.next) {
            session.accumulator = aggregate.merge(session.accumulator, next.accumulator);
            session.last = Math.max(session.last, next.last);
            queueOf(next).remove(next);
            session.owner.remove(next);
        }
        if (session.isFired) { // if it ends after the watermark, it must fire again
            enqueue(session, hasEnded(session.last));
        }
    }

    /**
     * Fires, in order, the sessions that end at or before the watermark {@code time}, and drops those that are closed.
     * The final watermark drops the sessions that it cuts short, but keeps those that await corrections, in case the
     * job later reads more input.
     */
    void advance(long time, Listener listener) {
        for (var session = pending.firstDue(time); session != null; session = pending.firstDue(time)) {
            if (session.last > session.dueAt()) {
                pending.schedule(session, session.last);
                continue;
            }
            listener.fire(session);
            if (isClosed(session.last)) {
                close(session);
            } else if (hasEnded(session.last)) {
                enqueue(session, true);
            } else {
                remove(session);
            }
        }
        dropClosed();
    }

    private void dropClosed() {
        long time = closedThrough();
        for (var each = fired.firstDue(time); each != null && isClosed(each.last); each = fired.firstDue(time)) {
            close(each);
        }
        for (var each = idle.firstDue(time); each != null; each = idle.firstDue(time)) {
            idle.remove(each);
            byKey.remove(each);
        }
    }

    private void close(Session session) {
        session.owner.closedThrough = Math.max(session.owner.closedThrough, session.last);
        remove(session);
    }

    private void remove(Session session) {
        queueOf(session).remove(session);
        session.owner.remove(session);
        scheduleIfIdle(session.owner);
    }

    private void scheduleIfIdle(KeySessions sessions) {
        if (sessions.first() == null) {
            boolean hasClosed = sessions.closedThrough != Operator.NO_TIME;
            idle.schedule(sessions, hasClosed ? EventTime.plus(sessions.closedThrough, reach) : Operator.NO_TIME);
        }
    }

    @Override
    void moveKeys(KeyMove<? extends EventTimeOperator.TimedGroup> move) {
        byKey.drain(sessions -> {
            if (move.destination(sessions.hash) instanceof SessionWindowState to) {
                if (to.byKey.get(sessions.key, sessions.hash) != null) {
                    throw move.collision(sessions.key);
                }
                to.add(sessions);
            }
        });
    }

    private void add(KeySessions sessions) {
        byKey.add(sessions);
        for (var session = sessions.first(); session != null; session = session.next) {
            enqueue(session, session.isFired);
        }
        scheduleIfIdle(sessions);
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        byKey.observeTypes(keys, states);
    }

    @Override
    public Optional<GroupState> freeze() {
        return backend.freeze(this);
    }

    @Override
    public void discard() {
        byKey.discard();
    }

    @Override
    void writeEntries(ValueWriter out) {
        byKey.write(out);
    }

    @Override
    void readEntry(ValueReader in) {
        restore(KeySessions.FORMAT.read(in));
    }

    @Override
    void readOldEntry(ValueReader in) {
        restore(KeySessions.read(Objects.requireNonNull(in.read()), Operator.NO_TIME, in));
    }

    private void restore(KeySessions sessions) {
        for (var session = sessions.first(); session != null; session = session.next) {
            if (session.isFired && isClosed(session.last)) { // the allowed lateness was lowered
                sessions.closedThrough = Math.max(sessions.closedThrough, session.last);
                sessions.remove(session);
            }
        }
        add(sessions);
    }
}
