package dev.gyre.stream.window;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.KeyMove;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.SlotTable;
import dev.gyre.stream.state.StateBackend;
import dev.gyre.stream.window.KeySessions.Session;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
    private final SlotTable byKey;
    /** The gap less one nanosecond. */
    private final long reach;

    private final DueQueue<Session> pending = new DueQueue<>();
    private final DueQueue<Session> fired = new DueQueue<>();
    /** The keys without an open session, by the last nanosecond of a new session that overlaps a closed one. */
    private final DueQueue<KeySessions> idle = new DueQueue<>();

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
        this.byKey = backend.newResidentTable();
        this.reach = reach;
    }

    @Override
    int size() {
        return byKey.size();
    }

    /** Returns the sessions of a key, or null if nothing is known about it. */
    @Nullable KeySessions sessionsOf(Object key, int hash) {
        return (KeySessions) byKey.get(key, hash);
    }

    /** Adds a session that is not closed and overlaps no other session of its key, and returns it. */
    Session open(Object key, int hash, long start, long last, Object accumulator) {
        var sessions = sessionsOf(key, hash);
        if (sessions == null) {
            sessions = new KeySessions(key, hash, EventTime.minus(closedThrough(), reach));
            byKey.put(key, hash, sessions);
        }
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
            byKey.remove(byKey.find(each.key, each.hash));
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
        byKey.forEachEntry((key, hash, value) -> {
            if (move.destination(hash) instanceof SessionWindowState to) {
                if (to.sessionsOf(key, hash) != null) {
                    throw move.collision(key);
                }
                to.addCopy((KeySessions) value);
            }
        });
    }

    private void addCopy(KeySessions other) {
        var sessions = new KeySessions(other.key, other.hash, other.closedThrough);
        byKey.put(other.key, other.hash, sessions);
        for (var session = other.first(); session != null; session = session.next) {
            enqueue(sessions.add(session.start, session.last, session.accumulator), session.isFired);
        }
        scheduleIfIdle(sessions);
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        byKey.observeKeyTypes(keys);
        byKey.forEachEntry((key, hash, sessions) -> {
            for (var session = ((KeySessions) sessions).first(); session != null; session = session.next) {
                states.observe(session.accumulator);
            }
        });
    }

    @Override
    void writeEntries(ValueWriter out) {
        byKey.forEachEntry((key, hash, value) -> {
            var sessions = (KeySessions) value;
            out.write(key);
            out.write(sessions.closedThrough);
            long count = 0;
            for (var session = sessions.first(); session != null; session = session.next) {
                count++;
            }
            out.write(count);
            for (var session = sessions.first(); session != null; session = session.next) {
                out.write(session.start);
                out.write(session.last);
                out.write(session.isFired);
                out.write(session.accumulator);
            }
        });
    }

    @Override
    void readEntry(ValueReader in) {
        readSessions(Objects.requireNonNull(in.read()), GroupStates.readLong(in), in);
    }

    @Override
    void readOldEntry(ValueReader in) {
        readSessions(Objects.requireNonNull(in.read()), Operator.NO_TIME, in);
    }

    private void readSessions(Object key, long closedThrough, ValueReader in) {
        var sessions = new KeySessions(key, KeyHash.of(key), closedThrough);
        byKey.put(key, sessions.hash, sessions);
        long count = GroupStates.readLong(in);
        for (long i = 0; i < count; i++) {
            long start = GroupStates.readLong(in);
            long last = GroupStates.readLong(in);
            boolean isFired = (Boolean) Objects.requireNonNull(in.read());
            var accumulator = Objects.requireNonNull(in.read());
            if (isFired && isClosed(last)) { // the allowed lateness was lowered
                sessions.closedThrough = Math.max(sessions.closedThrough, last);
            } else {
                enqueue(sessions.add(start, last, accumulator), isFired);
            }
        }
        scheduleIfIdle(sessions);
    }
}
