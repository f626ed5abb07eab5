package dev.gyre.replica.state;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.raft.session.SessionOutcome;
import dev.gyre.raft.storage.SnapshotWriter;
import dev.gyre.replica.Context;
import dev.gyre.replica.DiskMachine;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.SnapshotCodec;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * A machine and its {@link Ledger}, which change together as entries are applied.
 *
 * <p>A snapshot consists of the log index (8 bytes), the length of the ledger (4 bytes), the ledger, and the machine's
 * own bytes. A machine on disk stores the index and the ledger with each of its commits.
 *
 * <p>The methods are synchronized, because Raft restores snapshots on a thread of its own. A restore can overtake
 * entries that are still waiting to be applied. The snapshot includes those, so they are skipped.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @param <S> the class of the machine
 */
public final class ReplicatedState<C, R, S extends Machine<C, R>> {
    /** Leaves room for 2^52 entries below 2^53, up to which every JSON parser reads integers exactly. */
    private static final long SESSION_BASE_MASK = (1L << 52) - 1;

    /**
     * The result of an entry.
     *
     * @param answer the reply to the request that caused the entry, or an error after which it may be sent again
     */
    public record Result(Outcome<ReplicaProtocol> answer, Summary summary) {}

    /** A snapshot at a log index. It must be closed when it has been written. */
    public record Snapshot(long logIndex, SnapshotWriter writer, Closeable resources) {}

    private final Codecs<C, R> codecs;
    private final int supportedVersion;
    private final long historyBytes;
    private final boolean isOnDisk;
    private MachineHolder<S> holder;
    private Ledger ledger;

    /** The index up to which the state includes the log, counting Raft's own entries. */
    private long logIndex;

    private long committedIndex;

    /** Whether the state may be half changed or is closed, so that it must never be used or stored again. */
    private boolean isUnusable;

    private boolean isClosed;

    /**
     * Creates the initial state of a machine in memory, or continues from the last commit of one on disk.
     *
     * @param supportedVersion the highest program version that this program can apply
     */
    public ReplicatedState(MachineHolder<S> holder, Codecs<C, R> codecs, int supportedVersion, long historyBytes) {
        this.holder = holder;
        this.codecs = codecs;
        this.supportedVersion = supportedVersion;
        this.historyBytes = historyBytes;
        isOnDisk = holder instanceof MachineHolder.OnDisk<S>;
        ledger = new Ledger(historyBytes);
    }

    /** Continues from the last commit of a machine on disk, and returns its log index, which is 0 if there is none. */
    public synchronized long recover() throws IOException {
        if (holder instanceof MachineHolder.OnDisk<S>(var machine, var disk)) {
            var position = disk.lastCommit();
            if (position.isPresent()) {
                ledger = readLedger(position.get().metadata());
                logIndex = position.get().index();
                committedIndex = logIndex;
            }
        }
        return logIndex;
    }

    public boolean isOnDisk() {
        return isOnDisk;
    }

    public int supportedVersion() {
        return supportedVersion;
    }

    public synchronized Summary summary() {
        return ledger.summary();
    }

    // ---- entries

    /** Applies the entry that was committed at {@code index} in {@code term}. An exception is fatal to the replica. */
    public synchronized Result apply(long index, long term, Entry entry) {
        requireUsable();
        if (index <= logIndex) {
            return new Result(
                    Outcome.of(new RpcError(ErrorCode.TIMEOUT, "a snapshot has replaced the entry")), summary());
        }
        logIndex = index;
        if (term != entry.term()) {
            return new Result(unavailable("the leader has changed"), summary());
        }
        isUnusable = true;
        requireSameGroup(entry.group());
        ledger.group = entry.group();
        ledger.index = index;
        ledger.sessions.advanceTo(entry.timeNanos());
        var context = new EntryContext<>(ledger, codecs, true);
        while (ledger.timers.nextDeadlineNanos() <= ledger.sessions.timeNanos()) {
            var unused = execute(ledger.timers.removeFirst().command().decode(codecs.commands()), context);
        }
        var answer = perform(entry.operation(), context);
        context.close();
        isUnusable = false;
        return new Result(answer, summary());
    }

    private Outcome<ReplicaProtocol> perform(Entry.Operation operation, Context<C, R> context) {
        return switch (operation) {
            case Entry.Command command -> submit(command, context);
            case Entry.Open() -> open();
            case Entry.Close(long session) -> {
                ledger.sessions.close(session);
                yield new Outcome.Ok<>(new ReplicaProtocol.CloseSessionOk());
            }
            case Entry.Configure(int version, long timeoutNanos) -> {
                requireSupported(version);
                ledger.version = Math.max(ledger.version, version);
                ledger.sessions.reconfigure(Ledger.sessionSettings(timeoutNanos));
                yield activeVersion();
            }
            case Entry.Tick() -> activeVersion();
            case Entry.Hash() -> activeVersion();
        };
    }

    /** Returns the answer to the leader's own entries, for which no client waits. */
    private Outcome<ReplicaProtocol> activeVersion() {
        return new Outcome.Ok<>(new ReplicaProtocol.ProgramVersionOk(ledger.version));
    }

    private Outcome<ReplicaProtocol> open() {
        // The offset keeps a client of a deleted group from continuing somebody else's session in its successor.
        long session = (ledger.group & SESSION_BASE_MASK) + ledger.index;
        return ledger.sessions.register(session).isEmpty()
                ? new Outcome.Ok<>(new ReplicaProtocol.OpenSessionOk(session))
                : unavailable("there is no room for another session (the limit is "
                        + ledger.sessions.settings().maxSessions() + "): close clients that are no longer needed");
    }

    private Outcome<ReplicaProtocol> submit(Entry.Command entry, Context<C, R> context) {
        var outcome = ledger.sessions.applyWithReserve(
                entry.request(),
                () -> entry.version() > ledger.version
                        ? notActive(entry.version())
                        : execute(entry.command().decode(codecs.commands()), context));
        return switch (outcome) {
            case SessionOutcome.Applied<ReplicaProtocol>(var answer) -> new Outcome.Ok<>(answer);
            case SessionOutcome.Repeated<ReplicaProtocol>(var answer) -> new Outcome.Ok<>(answer);
            case SessionOutcome.Expired<ReplicaProtocol>() -> new Outcome.Ok<>(new ReplicaProtocol.SessionExpired());
            case SessionOutcome.Full<ReplicaProtocol> full -> new Outcome.Ok<>(new ReplicaProtocol.SessionFull());
            case SessionOutcome.Forgotten<ReplicaProtocol>() ->
                Outcome.of(new RpcError(
                        ErrorCode.CRASH,
                        "command " + entry.request().sequence() + " has been acknowledged, so its answer is no longer"
                                + " stored: use a new sequence number for each new command"));
        };
    }

    private ReplicaProtocol execute(C command, Context<C, R> context) {
        R reply;
        try {
            reply = holder.machine().apply(command, context);
        } catch (RpcError refusal) {
            return new ReplicaProtocol.Refused(refusal.code().value(), refusal.text());
        }
        if (reply == null) {
            return unsendable("it is null");
        }
        try {
            var encoded = Encoded.of(reply, codecs.replies());
            int maxBytes = codecs.replies().maxBytes();
            return encoded.json().length() <= (codecs.replies().isJson() ? maxBytes : 4L * maxBytes / 3 + 6)
                    ? new ReplicaProtocol.Applied(ledger.index, encoded)
                    : unsendable("it is larger than " + maxBytes + " bytes");
        } catch (IllegalArgumentException e) {
            return unsendable(String.valueOf(e.getMessage()));
        }
    }

    private static ReplicaProtocol unsendable(String reason) {
        return new ReplicaProtocol.Refused(
                ErrorCode.CRASH.value(), "the command was applied, but its reply cannot be sent: " + reason);
    }

    private ReplicaProtocol notActive(int version) {
        return new ReplicaProtocol.Refused(
                ReplicaProtocol.VERSION_NOT_ACTIVE.value(),
                "the command needs version " + version + " of the program, but version " + ledger.version
                        + " is active: upgrade and start every member, or remove those that are gone");
    }

    private static Outcome<ReplicaProtocol> unavailable(String reason) {
        return Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, reason));
    }

    private void requireSameGroup(long group) {
        if (ledger.group != 0 && ledger.group != group) {
            throw new InvariantViolation("the machine's stored state belongs to another group than the log: delete the"
                    + " machine's files at this node, or restore the data folder that they were written with");
        }
    }

    private void requireSupported(int version) {
        if (version > supportedVersion) {
            throw new InvariantViolation("the group uses version " + version + " of the program, but this node runs"
                    + " version " + supportedVersion + ": upgrade this node");
        }
    }

    private void requireUsable() {
        if (isUnusable) {
            throw new IllegalStateException("the replica has stopped");
        }
    }

    // ---- reads

    /** Applies a query, and returns the reply. */
    public synchronized ReplicaProtocol query(C command) {
        requireUsable();
        if (!holder.machine().isQuery(command)) {
            return new ReplicaProtocol.Refused(
                    ErrorCode.NOT_SUPPORTED.value(),
                    command.getClass().getSimpleName() + " is not a query: submit it, or override Machine.isQuery");
        }
        int version = codecs.versionOf(command);
        return version > ledger.version
                ? notActive(version)
                : execute(command, new EntryContext<>(ledger, codecs, false));
    }

    /** Returns the result of a function that reads the machine. */
    public synchronized <T> T read(Function<? super S, ? extends T> reader) {
        requireUsable();
        return reader.apply(holder.machine());
    }

    /** Returns the reply to a watch, which may have no events. */
    public synchronized ReplicaProtocol events(String prefix, long after) {
        return ledger.events.read(prefix, after, ledger.index);
    }

    /** Returns the machine's hash, unless it has none or the state is no longer the one at {@code index}. */
    public synchronized OptionalLong hash(long index) throws IOException {
        requireUsable();
        if (index != logIndex) {
            return OptionalLong.empty();
        }
        return switch (holder) {
            case MachineHolder.InMemory<S>(var machine, var codec) -> OptionalLong.of(codec.hash(machine));
            case MachineHolder.OnDisk<S>(var machine, var disk) -> disk.hash();
        };
    }

    /** Returns the machine if it is stored as JSON, and so can be compared field by field. */
    public synchronized Optional<S> comparable() {
        return holder instanceof MachineHolder.InMemory<S>(var machine, JsonSnapshotCodec<S> codec)
                ? Optional.of(machine)
                : Optional.empty();
    }

    // ---- storage

    /**
     * Commits a machine on disk, and returns the log index that it has made durable.
     *
     * @param deliveredIndex an index up to which all entries have been applied
     */
    public synchronized long commit(long deliveredIndex) throws IOException {
        requireUsable();
        logIndex = Math.max(logIndex, deliveredIndex);
        if (logIndex > committedIndex && holder instanceof MachineHolder.OnDisk<S>(var machine, var disk)) {
            isUnusable = true;
            disk.commit(new DiskMachine.Position(logIndex, ledger.toBytes()));
            isUnusable = false;
            committedIndex = logIndex;
        }
        return logIndex;
    }

    /**
     * Returns a snapshot that stays valid while further entries are applied.
     *
     * @param deliveredIndex an index up to which all entries have been applied
     */
    public synchronized Snapshot snapshot(long deliveredIndex) throws IOException {
        long index = commit(deliveredIndex);
        var metadata = ledger.toBytes();
        var head = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + metadata.length)
                .putLong(index)
                .putInt(metadata.length)
                .put(metadata)
                .array();
        DiskMachine.Checkpoint body = switch (holder) {
            case MachineHolder.OnDisk<S>(var machine, var disk) -> disk.checkpoint();
            case MachineHolder.InMemory<S>(var machine, var codec) -> new BufferedCheckpoint(machine, codec);
        };
        SnapshotWriter writer = out -> {
            out.write(head);
            body.write(out);
        };
        return new Snapshot(index, writer, body);
    }

    /** A copy of a machine in memory, in its encoded form. */
    private static final class BufferedCheckpoint implements DiskMachine.Checkpoint {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        <S> BufferedCheckpoint(S machine, SnapshotCodec<S> codec) throws IOException {
            codec.write(machine, bytes);
        }

        @Override
        public void write(OutputStream out) throws IOException {
            bytes.writeTo(out);
        }

        @Override
        public void close() {}
    }

    /** Replaces the state with a snapshot, and returns its log index. An exception is fatal to the replica. */
    public long restore(InputStream stream) throws IOException {
        var in = new DataInputStream(stream);
        long index = in.readLong();
        var restored = readLedger(in.readNBytes(in.readInt()));
        // A machine in memory is decoded without the lock, for which the node's thread might otherwise wait.
        var replacement = holder() instanceof MachineHolder.InMemory<S>(var old, var codec)
                ? new MachineHolder.InMemory<>(codec.read(in), codec)
                : holder();
        synchronized (this) {
            requireUsable();
            isUnusable = true;
            requireSameGroup(restored.group);
            if (replacement instanceof MachineHolder.OnDisk<S>(var machine, var disk)) {
                disk.restore(in);
            }
            holder = replacement;
            ledger = restored;
            logIndex = index;
            committedIndex = 0;
            isUnusable = false;
            return commit(index);
        }
    }

    private synchronized MachineHolder<S> holder() {
        return holder;
    }

    private Ledger readLedger(byte[] bytes) {
        var stored = new Ledger(bytes, historyBytes);
        requireSupported(stored.version);
        return stored;
    }

    /** Closes a machine on disk without committing it. Further calls have no effect. */
    public synchronized void close() throws IOException {
        isUnusable = true;
        if (!isClosed && holder instanceof MachineHolder.OnDisk<S>(var machine, var disk)) {
            isClosed = true;
            disk.close();
        }
    }
}
