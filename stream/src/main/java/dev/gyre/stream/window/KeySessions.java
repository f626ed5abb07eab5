package dev.gyre.stream.window;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.DueQueue;
import dev.gyre.stream.state.DueTable;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.ObservedTypes;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The open sessions of one key, which never overlap, and the time up to which its sessions are closed.
 *
 * <p>The sessions form a linked list in time order. Most keys have one session, so the index that finds a session in
 * logarithmic time is created only with the second.
 */
final class KeySessions extends DueTable.Entry {
    static final DueTable.Format<KeySessions> FORMAT = new Format();

    /** A time that no closed session of this key goes beyond, or {@link Operator#NO_TIME}. */
    long closedThrough;

    private @Nullable Session first;
    /** The session that was found or added last, to which the next record usually belongs. */
    private @Nullable Session recent;

    private @Nullable TreeMap<Long, Session> byStart;

    /** One session, from its first timestamp to {@code last}, the final nanosecond of the gap after its last record. */
    static final class Session extends DueQueue.Item {
        final KeySessions owner;
        long start;
        long last;
        Object accumulator;
        boolean isFired;
        /** The next later session of the same key. */
        @Nullable Session next;

        Session(KeySessions owner, long start, long last, Object accumulator) {
            this.owner = owner;
            this.start = start;
            this.last = last;
            this.accumulator = accumulator;
        }

        /** Returns the exclusive end, clamped to the range of {@code long}. */
        long end() {
            return EventTime.plus(last, 1);
        }

        @Override
        public @Nullable Session nextItem() {
            return next;
        }
    }

    private static final class Format implements DueTable.Format<KeySessions> {
        @Override
        public void write(KeySessions sessions, ValueWriter out) {
            out.write(sessions.key);
            out.write(sessions.closedThrough);
            long count = 0;
            for (var session = sessions.first; session != null; session = session.next) {
                count++;
            }
            out.write(count);
            for (var session = sessions.first; session != null; session = session.next) {
                out.write(session.start);
                out.write(session.last);
                out.write(session.isFired);
                out.write(session.accumulator);
            }
        }

        @Override
        public KeySessions read(ValueReader in) {
            return KeySessions.read(Objects.requireNonNull(in.read()), GroupStates.readLong(in), in);
        }

        @Override
        public void observe(KeySessions sessions, ObservedTypes states) {
            for (var session = sessions.first; session != null; session = session.next) {
                states.observe(session.accumulator);
            }
        }
    }

    KeySessions(Object key, int hash, long closedThrough) {
        super(key, hash);
        this.closedThrough = closedThrough;
    }

    /** Reads the rest of a key's entry, which is the number of its sessions and the sessions. */
    static KeySessions read(Object key, long closedThrough, ValueReader in) {
        var sessions = new KeySessions(key, KeyHash.of(key), closedThrough);
        for (long left = GroupStates.readLong(in); left > 0; left--) {
            long start = GroupStates.readLong(in);
            long last = GroupStates.readLong(in);
            boolean isFired = (Boolean) Objects.requireNonNull(in.read());
            sessions.add(start, last, Objects.requireNonNull(in.read())).isFired = isFired;
        }
        return sessions;
    }

    @Override
    public @Nullable Session nextItem() {
        return first;
    }

    /** Returns the earliest open session, or null if there is none. */
    @Nullable Session first() {
        return first;
    }

    /** Returns whether a session with a record at {@code time} could overlap a closed one. */
    boolean isInClosedTime(long time) {
        return time <= closedThrough && closedThrough != Operator.NO_TIME;
    }

    /** Returns the earliest session that overlaps the range from {@code start} to {@code last}, or null. */
    @Nullable Session find(long start, long last) {
        var session = recent;
        if (session != null && session.start <= start && start <= session.last) {
            return session;
        }
        session = latestUpTo(start);
        if (session == null) {
            session = first;
        } else if (session.last < start) {
            session = session.next;
        }
        if (session == null || session.start > last) {
            return null;
        }
        recent = session;
        return session;
    }

    /** Returns the latest session that starts at or before {@code time}, or null. */
    private @Nullable Session latestUpTo(long time) {
        if (byStart == null) {
            return first != null && first.start <= time ? first : null;
        }
        var entry = byStart.floorEntry(time);
        return entry == null ? null : entry.getValue();
    }

    /** Adds a session that overlaps no other, and returns it. */
    Session add(long start, long last, Object accumulator) {
        var session = new Session(this, start, last, accumulator);
        if (first != null && byStart == null) {
            byStart = new TreeMap<>();
            byStart.put(first.start, first);
        }
        var before = latestUpTo(start);
        session.next = before == null ? first : before.next;
        link(before, session);
        if (byStart != null) {
            byStart.put(start, session);
        }
        recent = session;
        return session;
    }

    /** Moves the start of a session back, but not as far as the session before it. */
    void moveStart(Session session, long start) {
        if (byStart != null) {
            byStart.remove(session.start);
            byStart.put(start, session);
        }
        session.start = start;
    }

    void remove(Session session) {
        if (byStart == null) {
            first = null;
        } else {
            byStart.remove(session.start);
            link(latestUpTo(session.start), session.next);
            if (byStart.size() == 1) {
                byStart = null;
            }
        }
        recent = null;
    }

    private void link(@Nullable Session before, @Nullable Session after) {
        if (before == null) {
            first = after;
        } else {
            before.next = after;
        }
    }
}
