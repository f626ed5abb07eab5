package dev.gyre.raft.session;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * Client sessions, which let a request that is sent again be carried out only once (thesis §6.3). They are a pure part of
 * a state machine: call them only while applying an entry, and only with what the entry says, and they are the same at
 * every replica. Store {@link #toBytes} in the state machine's snapshots. They are not JSON, so they cannot be a
 * component of a {@code ReplicatedNode}'s state: use them in a service that embeds a {@code RaftService}.
 *
 * <p><b>A client</b> has an entry proposed that registers it; its session is numbered by the index of that entry. It numbers its requests
 * from 1, and may have several under way, in any order. A request that was not answered it sends again, through any node, with the same
 * number. Each request says up to which number the client has seen all answers; these are then forgotten.
 *
 * <p><b>A host</b> does this with a committed entry:
 *
 * <pre>{@code
 * expired(sessions.advanceTo(entry.timeNanos()));
 * switch (entry) {
 *     case Register register -> expired(sessions.register(index));
 *     case Command command ->
 *         answer(switch (sessions.apply(command.request(), () -> machine.carryOut(command))) {
 *             case Applied(var answer) -> ok(answer);
 *             case Repeated(var answer) -> ok(answer);
 *             case Forgotten() -> nothing();
 *             case Expired() -> sessionExpired();
 *             case Full(long acknowledged) -> sendAgainLater(acknowledged);
 *         });
 * }
 * }</pre>
 *
 * <p><b>Sessions expire</b> when they have been idle for too long. Time is the log's: each entry carries a time from the
 * node that proposed it, and it never goes back here. Take that time from a {@link SessionClock}, which stands still
 * while there is no leader, so that an outage does not expire every session.
 *
 * <p><b>Sessions always fit into a snapshot.</b> The size of an answer is not known before its command is carried out, so
 * each session may exceed its own bound by one answer. Once all sessions together take 1.5 GiB, new requests are
 * {@link SessionOutcome.Full} and new clients are refused, until answers are acknowledged or sessions end.
 *
 * <p><b>Never twice:</b> a session's number is never given out again, so a request of a session that expired is refused for ever. A
 * request up to what was acknowledged is never carried out, and the answer of any other that was is kept: when there is no room for
 * another answer, the request is refused rather than an answer dropped.
 *
 * <p>Not for more than one thread. A command must not call its sessions. If it throws, the exception passes through, and the node must
 * stop.
 *
 * @param <A> the answers
 */
public final class Sessions<A> {
    /** Above what {@link SessionSettings} promises to hold, and half a GiB below the largest array. */
    private static final long MAX_STORED_BYTES = 3L << 29;

    private final AnswerCodec<A> codec;
    private final long maxStoredBytes;
    private long storedBytes;
    private SessionSettings settings;
    private long timeNanos;
    private long lastRegistered;

    /** The least recently used first; so the longest idle first, too. */
    private final SequencedMap<Long, ClientSession> sessions;

    /** No sessions yet: what a state machine starts with, at all replicas with the same settings. */
    public Sessions(SessionSettings settings, AnswerCodec<A> codec) {
        this(settings, codec, MAX_STORED_BYTES);
    }

    Sessions(SessionSettings settings, AnswerCodec<A> codec, long maxStoredBytes) {
        this(new SessionSnapshotFormat.Stored(settings, 0, 0, new LinkedHashMap<>()), codec, maxStoredBytes);
    }

    private Sessions(SessionSnapshotFormat.Stored stored, AnswerCodec<A> codec, long maxStoredBytes) {
        this.codec = codec;
        this.maxStoredBytes = maxStoredBytes;
        this.storedBytes = SessionSnapshotFormat.size(stored);
        this.settings = stored.settings();
        this.timeNanos = stored.timeNanos();
        this.lastRegistered = stored.lastRegistered();
        this.sessions = stored.sessions();
    }

    /**
     * The sessions that were written with {@link #toBytes}, with the settings that were in force.
     *
     * @throws IllegalArgumentException when the bytes are of no sessions, are damaged or of an unknown version, or the codec refuses an
     *     answer in them
     */
    public static <A> Sessions<A> restore(byte[] bytes, AnswerCodec<A> codec) {
        var stored = SessionSnapshotFormat.read(bytes);
        stored.sessions()
                .forEach((id, session) -> session.answers().forEach((sequence, answer) -> {
                    try {
                        codec.decode(answer);
                    } catch (IllegalArgumentException refused) {
                        throw new IllegalArgumentException(
                                "the stored answer to request " + sequence + " of session " + id
                                        + " cannot be decoded: " + refused.getMessage(),
                                refused);
                    }
                }));
        return new Sessions<>(stored, codec, MAX_STORED_BYTES);
    }

    /** All there is, as bytes: the same at all replicas that have applied the same entries. */
    public byte[] toBytes() {
        return SessionSnapshotFormat.write(
                new SessionSnapshotFormat.Stored(settings, timeNanos, lastRegistered, sessions));
    }

    /**
     * Moves the log's time on. To be called for each entry that carries a time, before all else.
     *
     * @param newTimeNanos one that is before the log's time, or negative, changes nothing
     * @return the sessions that have expired, the longest idle first
     */
    public List<Long> advanceTo(long newTimeNanos) {
        timeNanos = Math.max(timeNanos, newTimeNanos);
        return expire();
    }

    /**
     * Opens a session numbered {@code index}, unless there is no room. No session is evicted for a newcomer: its client
     * would register again and evict the next, and nobody would be served.
     *
     * @param index the index of the entry that registers the client
     * @return an empty list if the session was opened. Otherwise a list of just {@code index}: treat it like the expired
     *     sessions that {@link #advanceTo} returns, and tell the client to register again later
     * @throws IllegalArgumentException when the index is not above that of the last registration: an entry is applied twice
     */
    public List<Long> register(long index) {
        if (index <= lastRegistered) {
            throw new IllegalArgumentException("session " + index + " is registered after session " + lastRegistered
                    + ": entries are applied once, in order");
        }
        lastRegistered = index;
        if (sessions.size() >= settings.maxSessions() || storedBytes >= maxStoredBytes) {
            return List.of(index);
        }
        var session = new ClientSession(timeNanos, 0);
        sessions.putLast(index, session);
        storedBytes += SessionSnapshotFormat.size(session);
        return List.of();
    }

    /**
     * Carries out a request, unless it was carried out before or may not be. Its session counts as used, and what the client acknowledges
     * is forgotten, whatever the outcome.
     *
     * @param command carries it out and gives its answer; called at most once, before this method returns
     */
    public SessionOutcome<A> apply(SessionRequest request, Supplier<? extends A> command) {
        var session = sessions.get(request.session());
        if (session == null) {
            return new SessionOutcome.Expired<>();
        }
        use(request.session(), session);
        storedBytes -= SessionSnapshotFormat.size(session);
        session.acknowledge(request.acknowledged());
        storedBytes += SessionSnapshotFormat.size(session);
        if (request.sequence() <= session.acknowledged()) {
            return new SessionOutcome.Forgotten<>();
        }
        var known = session.answer(request.sequence());
        if (known != null) {
            return new SessionOutcome.Repeated<>(codec.decode(known.clone()));
        }
        if (!session.hasRoom(request.sequence(), settings) || storedBytes >= maxStoredBytes) {
            return new SessionOutcome.Full<>(session.acknowledged());
        }
        A answer = command.get();
        var encoded = codec.encode(answer).clone();
        session.put(request.sequence(), encoded);
        storedBytes += (long) SessionSettings.ANSWER_BYTES + encoded.length;
        return new SessionOutcome.Applied<>(answer);
    }

    /**
     * Uses a session and does nothing else: what a client sends when it has no request for a while.
     *
     * @return whether it is there
     */
    public boolean keepAlive(long session) {
        var found = sessions.get(session);
        if (found != null) {
            use(session, found);
        }
        return found != null;
    }

    /**
     * Ends a session whose client needs it no more. Its requests are then answered as if it had expired.
     *
     * @return whether it was there
     */
    public boolean close(long session) {
        var closed = sessions.remove(session);
        if (closed != null) {
            storedBytes -= SessionSnapshotFormat.size(closed);
        }
        return closed != null;
    }

    /**
     * Changes the settings: the only way for replicas that run, as they all do it at the same entry. Answers that are more than the new
     * settings allow are kept until they are acknowledged.
     *
     * @return the sessions that have expired by it
     */
    public List<Long> reconfigure(SessionSettings newSettings) {
        settings = newSettings;
        return expire();
    }

    private void use(long id, ClientSession session) {
        session.use(timeNanos);
        sessions.putLast(id, session);
    }

    private List<Long> expire() {
        List<Long> expired = new ArrayList<>();
        var oldest = sessions.firstEntry();
        while (oldest != null
                && (sessions.size() > settings.maxSessions()
                        || timeNanos - oldest.getValue().lastUsedNanos() > settings.idleTimeoutNanos())) {
            expired.add(oldest.getKey());
            sessions.pollFirstEntry();
            storedBytes -= SessionSnapshotFormat.size(oldest.getValue());
            oldest = sessions.firstEntry();
        }
        return List.copyOf(expired);
    }

    /** The log's time: the latest that an entry carried, or 0. */
    public long timeNanos() {
        return timeNanos;
    }

    /** The settings in force. */
    public SessionSettings settings() {
        return settings;
    }

    /** How many sessions there are. */
    public int size() {
        return sessions.size();
    }

    /** Whether a session is there. */
    public boolean isOpen(long session) {
        return sessions.containsKey(session);
    }
}
