package dev.gyre.raft.session;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * The client sessions of a replicated state machine, which ensure that a retried request is applied at most once
 * (section 6.3 of Ongaro's Raft thesis).
 *
 * <p>A client whose request times out cannot know whether it was applied, and a retry may put a second copy into the
 * log. A session therefore stores the answer to each request. When another copy is committed, the stored answer is
 * returned and the command does not run again.
 *
 * <h2>The client's part</h2>
 * <ol>
 *   <li>The client registers. The id of its session is the index of the log entry that registered it.
 *   <li>It numbers its requests from 1, and sends a {@link SessionRequest} with each. Several may be in flight, in any
 *       order, up to {@link SessionSettings#window()}.
 *   <li>If it gets no answer, it sends the request again with the same number, to any node.
 *   <li>Each request acknowledges the answers up to some number, which are then discarded.
 * </ol>
 *
 * <p>Gyre's clients do not do this by themselves: the messages belong to your protocol.
 *
 * <h2>The service's part</h2>
 *
 * <p>Sessions are replicated state. Change them only while applying a committed entry, pass them only what that entry
 * contains, and include {@link #toBytes} in every snapshot. They need the index of each entry and are not JSON, so they
 * cannot be part of the state of a {@link dev.gyre.raft.replicated.ReplicatedNode}. Embed a
 * {@link dev.gyre.raft.RaftService} instead, as this replicated counter does:
 *
 * <pre>{@code
 * sealed interface Msg {
 *     record Register() implements Msg {}
 *
 *     record Registered(long session) implements Msg {}
 *
 *     record Add(SessionRequest id, long amount) implements Msg {}
 *
 *     record Total(long total) implements Msg {}
 * }
 *
 * record Op(long timeNanos, Request client, Msg request) {}
 *
 * static final class TotalCodec implements AnswerCodec<Long> {
 *     @Override
 *     public byte[] encode(Long total) {
 *         return ByteBuffer.allocate(Long.BYTES).putLong(total).array();
 *     }
 *
 *     @Override
 *     public Long decode(byte[] bytes) {
 *         return ByteBuffer.wrap(bytes).getLong();
 *     }
 * }
 *
 * static final class Counter implements Service<Msg, RaftEvent<Op>> {
 *     private static final SessionSettings SETTINGS =
 *             new SessionSettings(1_000, 16, 1_024, Duration.ofMinutes(1).toNanos());
 *
 *     private final RaftService<Op> raft;
 *     private final SessionClock clock;
 *     private Sessions<Long> sessions = new Sessions<>(SETTINGS, new TotalCodec());
 *     private long total;
 *
 *     Counter(NodeContext<Msg, RaftEvent<Op>> node) {
 *         raft = RaftService.embed(node, Op.class);
 *         clock = new SessionClock(node::nowNanos);
 *     }
 *
 *     @Override
 *     public void step(Event<Msg, RaftEvent<Op>> event, Network<Msg> network) {
 *         switch (event) {
 *             case Event.Received(var message) ->
 *                 raft.propose(new Op(clock.nowNanos(), message.request(), message.payload()));
 *             case Event.Signal(var signal) -> onRaftEvent(signal, network);
 *             case Event.EndOfInput() -> {}
 *         }
 *     }
 *
 *     private void onRaftEvent(RaftEvent<Op> event, Network<Msg> network) {
 *         switch (event) {
 *             case Committed(var index, var term, var op, var here) -> {
 *                 try {
 *                     var reply = apply(index, op);
 *                     if (here) {
 *                         network.reply(op.client(), reply);
 *                     }
 *                 } catch (RpcError refusal) {
 *                     if (here) {
 *                         network.reply(op.client(), refusal.code(), refusal.text());
 *                     }
 *                 }
 *             }
 *             case ProposalFailed<Op> failed ->
 *                 network.reply(failed.entry().client(), raft.code(failed), failed.reason());
 *             case ProposalUnknown(var op, var why) -> network.reply(op.client(), ErrorCode.TIMEOUT, why);
 *             case SnapshotRequested(var index) -> raft.snapshot(index, snapshot());
 *             case RestoreSnapshot(var index, var term, var bytes) -> restore(bytes);
 *             case LeaderChanged(var role, var term, var leader) -> clock.leaderKnown(leader.isPresent());
 *             case MembershipChanged<?> ignored -> {}
 *         }
 *         clock.catchUp(sessions.timeNanos());
 *     }
 *
 *     private Msg apply(long index, Op op) {
 *         sessions.advanceTo(op.timeNanos());
 *         return switch (op.request()) {
 *             case Msg.Register() -> register(index);
 *             case Msg.Add(var id, var amount) -> add(id, amount);
 *             default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is not a request");
 *         };
 *     }
 *
 *     private Msg register(long index) {
 *         if (sessions.register(index).contains(index)) {
 *             throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "too many sessions");
 *         }
 *         return new Msg.Registered(index);
 *     }
 *
 *     private Msg add(SessionRequest id, long amount) {
 *         return switch (sessions.apply(id, () -> total += amount)) {
 *             case Applied(var answer) -> new Msg.Total(answer);
 *             case Repeated(var answer) -> new Msg.Total(answer);
 *             case Full(var acked) -> throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "session full");
 *             case Forgotten() -> throw new RpcError(ErrorCode.ABORT, "already acknowledged");
 *             case Expired() -> throw new RpcError(ErrorCode.PRECONDITION_FAILED, "session expired");
 *         };
 *     }
 *
 *     private byte[] snapshot() {
 *         var stored = sessions.toBytes();
 *         var bytes = ByteBuffer.allocate(Long.BYTES + stored.length);
 *         return bytes.putLong(total).put(stored).array();
 *     }
 *
 *     private void restore(byte[] bytes) {
 *         total = ByteBuffer.wrap(bytes).getLong();
 *         sessions = Sessions.restore(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length), new TotalCodec());
 *     }
 * }
 * }</pre>
 *
 * <h2>Session time</h2>
 *
 * <p>A session expires when it has been unused for longer than {@link SessionSettings#idleTimeoutNanos()}. All replicas
 * must expire it at the same entry, so this class reads no clock. The proposing node puts a timestamp into each entry,
 * and the <em>session time</em> is the largest timestamp passed to {@link #advanceTo} so far. Sessions therefore expire
 * only when an entry is applied, and the node with the fastest clock sets the pace.
 *
 * <p>Whether an outage counts as idle time depends on the timestamps. With a wall clock it counts in full: the first
 * entry after an outage longer than the timeout expires every session. A {@link SessionClock} stops while its node
 * knows no leader, so sessions survive a lost quorum and a restart of all nodes. It does not stop while the process is
 * paused, or while only the client is cut off. An idle client should send a request for which the service calls
 * {@link #keepAlive}.
 *
 * <h2>Bounds</h2>
 *
 * <p>An answer is never discarded to make room, and a session id is never reused, so no bound can cause a request to be
 * applied twice. When a session has no room, new requests are {@linkplain SessionOutcome.Full refused}. The size of an
 * answer is known only after its command has run, so a session can exceed {@link SessionSettings#maxAnswerBytes()} by
 * one answer. Once all sessions together take 1.5 GiB, new requests and registrations are refused until answers are
 * acknowledged or sessions end. This keeps {@link #toBytes} within the size of an array, unless a single answer exceeds
 * 512 MiB.
 *
 * <p>This class is not thread-safe. Use it on the node's thread.
 *
 * @param <A> the type of the answers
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

    /** Ordered from the least to the most recently used, so that expiry only has to look at the head. */
    private final SequencedMap<Long, ClientSession> sessions;

    /**
     * Creates an empty set of sessions at session time 0. Every replica must start with the same settings; use
     * {@link #reconfigure} to change them later.
     */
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
     * Restores the sessions, the session time and the settings from the result of {@link #toBytes}.
     *
     * @throws IllegalArgumentException if the bytes are not stored sessions, are damaged or have an unknown version, or
     *     if the codec cannot decode one of the stored answers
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

    /**
     * Returns the sessions, the session time and the settings in serialized form, for a snapshot. Replicas that have
     * applied the same entries return the same bytes.
     *
     * @throws IllegalStateException if the result would not fit into an array, which takes an answer of over 512 MiB
     */
    public byte[] toBytes() {
        return SessionSnapshotFormat.write(
                new SessionSnapshotFormat.Stored(settings, timeNanos, lastRegistered, sessions));
    }

    /**
     * Advances the session time, and removes the sessions that have been idle for too long. Call this first when
     * applying an entry that has a timestamp.
     *
     * @param newTimeNanos the timestamp of the entry, in nanoseconds. A value below the session time is ignored
     * @return the ids of the expired sessions, the longest idle first, so that the state machine can release whatever
     *     they held
     */
    public List<Long> advanceTo(long newTimeNanos) {
        return advanceTo(newTimeNanos, Integer.MAX_VALUE);
    }

    /**
     * Works like {@link #advanceTo(long)}, but removes at most {@code maxExpired} sessions, so that one entry does not
     * take long when many clients have gone together. The others stay open until a later call.
     *
     * @since 0.4.0
     */
    public List<Long> advanceTo(long newTimeNanos, int maxExpired) {
        timeNanos = Math.max(timeNanos, newTimeNanos);
        return expire(maxExpired);
    }

    /**
     * Opens a session with the id {@code index}, unless the maximum number of sessions or the total size has been
     * reached. No session is evicted to make room, because its client would register again and evict the next one.
     *
     * @param index the index of the log entry that registers the client
     * @return an empty list if the session was opened. Otherwise a list that contains only {@code index}, as if the
     *     session had expired immediately; the client should register again later
     * @throws IllegalArgumentException if {@code index} is not greater than that of the previous registration
     */
    public List<Long> register(long index) {
        if (index <= lastRegistered) {
            throw new IllegalArgumentException("cannot register session " + index + " after session " + lastRegistered
                    + ": pass the index of the entry, and apply each entry once, in order");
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
     * Runs the command of a request, unless the request is a duplicate or has to be refused. If the session is open, it
     * counts as used and the acknowledged answers are discarded, whatever the outcome.
     *
     * <p>An exception of the command or the codec propagates, and no answer is stored. Let it stop the node, because
     * the state may be half changed. To refuse a request, return an answer that says so.
     *
     * @param command changes the state and returns the answer. It is called at most once, before this method returns,
     *     and must not call these sessions
     * @return the answer, or the reason why the command did not run
     */
    public SessionOutcome<A> apply(SessionRequest request, Supplier<? extends A> command) {
        return apply(request, command, false);
    }

    /**
     * Works like {@link #apply}, but has room for the oldest unacknowledged request of a session even if the answers to
     * later ones have filled it. Use this if a client has several requests in flight: it cannot acknowledge the later
     * answers before it has the oldest one, so {@code apply} could refuse that request until the client gives up.
     */
    public SessionOutcome<A> applyWithReserve(SessionRequest request, Supplier<? extends A> command) {
        return apply(request, command, true);
    }

    private SessionOutcome<A> apply(SessionRequest request, Supplier<? extends A> command, boolean hasReserve) {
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
        boolean isReserved = hasReserve && request.sequence() == session.acknowledged() + 1;
        if ((!isReserved && !session.hasRoom(request.sequence(), settings)) || storedBytes >= maxStoredBytes) {
            return new SessionOutcome.Full<>(session.acknowledged());
        }
        A answer = command.get();
        var encoded = codec.encode(answer).clone();
        session.put(request.sequence(), encoded);
        storedBytes += (long) SessionSettings.ANSWER_BYTES + encoded.length;
        return new SessionOutcome.Applied<>(answer);
    }

    /**
     * Marks a session as used at the current session time, which postpones its expiry.
     *
     * @return whether the session is open
     */
    public boolean keepAlive(long session) {
        var found = sessions.get(session);
        if (found != null) {
            use(session, found);
        }
        return found != null;
    }

    /**
     * Closes a session and discards its answers. Later requests in it are {@link SessionOutcome.Expired}.
     *
     * @return whether the session was open
     */
    public boolean close(long session) {
        var closed = sessions.remove(session);
        if (closed != null) {
            storedBytes -= SessionSnapshotFormat.size(closed);
        }
        return closed != null;
    }

    /**
     * Replaces the settings. Call this while applying an entry, so that all replicas change at the same point in the
     * log. Stored answers that exceed the new bounds are kept until they are acknowledged.
     *
     * @return the ids of the sessions that were removed because they exceed the new idle timeout or the new maximum
     *     number, the longest idle first
     */
    public List<Long> reconfigure(SessionSettings newSettings) {
        settings = newSettings;
        return expire(Integer.MAX_VALUE);
    }

    private void use(long id, ClientSession session) {
        session.use(timeNanos);
        sessions.putLast(id, session);
    }

    private List<Long> expire(int maxExpired) {
        List<Long> expired = new ArrayList<>();
        var oldest = sessions.firstEntry();
        while (oldest != null
                && expired.size() < maxExpired
                && (sessions.size() > settings.maxSessions()
                        || timeNanos - oldest.getValue().lastUsedNanos() > settings.idleTimeoutNanos())) {
            expired.add(oldest.getKey());
            sessions.pollFirstEntry();
            storedBytes -= SessionSnapshotFormat.size(oldest.getValue());
            oldest = sessions.firstEntry();
        }
        return List.copyOf(expired);
    }

    /** Returns the session time in nanoseconds: the largest value passed to {@link #advanceTo}, or 0. */
    public long timeNanos() {
        return timeNanos;
    }

    /** Returns the current settings. */
    public SessionSettings settings() {
        return settings;
    }

    /** Returns the number of open sessions. */
    public int size() {
        return sessions.size();
    }

    /**
     * Returns the length of the result of {@link #toBytes}, without visiting the sessions.
     *
     * @since 0.4.0
     */
    public long sizeBytes() {
        return storedBytes;
    }

    /** Returns whether a session has been registered and has neither expired nor been closed. */
    public boolean isOpen(long session) {
        return sessions.containsKey(session);
    }

    /**
     * Returns the ids of the open sessions, the longest idle first.
     *
     * @since 0.3.0
     */
    public List<Long> ids() {
        return List.copyOf(sessions.keySet());
    }

    /**
     * The use of an open session.
     *
     * @param session its id
     * @param lastSequence the highest number of a request that has been answered or acknowledged, or 0
     * @param answerBytes the size of its stored answers
     * @param lastUsedNanos the session time at which it was last used
     * @since 0.6.0
     */
    public record Usage(long session, long lastSequence, long answerBytes, long lastUsedNanos) {}

    /**
     * Returns the use of each open session, the longest idle first.
     *
     * @since 0.6.0
     */
    public List<Usage> usage() {
        var usage = new ArrayList<Usage>(sessions.size());
        sessions.forEach((id, session) ->
                usage.add(new Usage(id, session.lastSequence(), session.answerBytes(), session.lastUsedNanos())));
        return usage;
    }

    /**
     * Returns the id of the session that has been idle longest, if any is open.
     *
     * @since 0.3.0
     */
    public OptionalLong longestIdle() {
        return sessions.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(sessions.firstEntry().getKey());
    }

    /**
     * Returns the session time at which the next session expires unless it is used, or {@link Long#MAX_VALUE}.
     *
     * @since 0.3.0
     */
    public long nextExpiryNanos() {
        if (sessions.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long lastUsedNanos = sessions.firstEntry().getValue().lastUsedNanos();
        return lastUsedNanos + Math.min(settings.idleTimeoutNanos(), Long.MAX_VALUE - 1 - lastUsedNanos) + 1;
    }

    /**
     * Returns whether a request would run ahead of its predecessor, which is neither answered nor acknowledged. A state
     * machine that refuses such requests for now applies those of each session in the order of their numbers.
     *
     * @since 0.3.0
     */
    public boolean isAhead(SessionRequest request) {
        var session = sessions.get(request.session());
        long previous = request.sequence() - 1;
        return session != null
                && previous > Math.max(request.acknowledged(), session.acknowledged())
                && session.answer(previous) == null;
    }
}
