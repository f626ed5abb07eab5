package dev.gyre.replica.state;

import dev.gyre.core.json.JsonRecords;
import dev.gyre.raft.session.AnswerCodec;
import dev.gyre.raft.session.SessionSettings;
import dev.gyre.raft.session.Sessions;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.Published;
import dev.gyre.replica.ReplicaProtocol;
import java.time.Duration;
import java.util.List;

/** Everything that is replicated apart from the machine: the time, the version, sessions, timers and events. */
final class Ledger {
    /** The version of {@link Stored}. */
    private static final int FORMAT = 1;

    private static final int MAX_SESSIONS = 10_000;
    private static final int MAX_ANSWER_BYTES = 1 << 16;

    private static final JsonRecords<Stored> STORED = JsonRecords.of(Stored.class);

    private static final AnswerCodec<ReplicaProtocol> ANSWERS = new AnswerCodec<>() {
        private final JsonRecords<ReplicaProtocol> json = JsonRecords.of(ReplicaProtocol.class);

        @Override
        public byte[] encode(ReplicaProtocol answer) {
            return json.encode(answer);
        }

        @Override
        public ReplicaProtocol decode(byte[] bytes) {
            return json.decode(bytes);
        }
    };

    @SuppressWarnings("ArrayRecordComponent") // Only written and read.
    record Stored(
            int format,
            long group,
            long index,
            int version,
            byte[] sessions,
            List<TimerTable.Pending> timers,
            long discardedIndex,
            List<Published<Encoded>> events) {}

    final Sessions<ReplicaProtocol> sessions;
    final TimerTable timers;
    final EventHistory events;

    /** The identity of the group, or 0 before its first entry. */
    long group;

    /** The index of the last {@link Entry}. The log also has entries of Raft's own, which do not count here. */
    long index;

    int version = 1;

    Ledger(long historyBytes) {
        sessions = new Sessions<>(sessionSettings(Duration.ofHours(1).toNanos()), ANSWERS);
        timers = new TimerTable(List.of());
        events = new EventHistory(historyBytes, 0, List.of());
    }

    /** Reads the result of {@link #toBytes}. */
    Ledger(byte[] bytes, long historyBytes) {
        var stored = STORED.decode(bytes);
        if (stored.format() != FORMAT) {
            throw new IllegalArgumentException("the replica's metadata has format " + stored.format()
                    + ", but this version of Gyre reads only format " + FORMAT + ": upgrade Gyre at this node");
        }
        sessions = Sessions.restore(stored.sessions(), ANSWERS);
        timers = new TimerTable(stored.timers());
        events = new EventHistory(historyBytes, stored.discardedIndex(), stored.events());
        group = stored.group();
        index = stored.index();
        version = stored.version();
    }

    static SessionSettings sessionSettings(long timeoutNanos) {
        return new SessionSettings(MAX_SESSIONS, ReplicaProtocol.WINDOW, MAX_ANSWER_BYTES, timeoutNanos);
    }

    byte[] toBytes() {
        return STORED.encode(new Stored(
                FORMAT,
                group,
                index,
                version,
                sessions.toBytes(),
                timers.toList(),
                events.discardedIndex(),
                events.toList()));
    }

    Summary summary() {
        return new Summary(
                group,
                index,
                sessions.timeNanos(),
                version,
                sessions.settings().idleTimeoutNanos(),
                timers.nextDeadlineNanos(),
                events.lastIndex());
    }
}
