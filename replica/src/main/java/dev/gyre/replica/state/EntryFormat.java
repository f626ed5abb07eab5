package dev.gyre.replica.state;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.json.EntryFields;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.engine.Control;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.replica.legacy.JsonEntry;
import dev.gyre.replica.legacy.Suspect;
import dev.gyre.replica.wire.Binary;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.JsonProtocol;
import dev.gyre.replica.wire.Owner;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The stored form of an {@link Entry}: the byte 2, the group, the term, the time and the time of day (8 bytes each), a tag for the
 * operation, and its components. It also reads the forms that only earlier releases write.
 */
public final class EntryFormat implements EntryCodec<Entry> {
    /** The maximum size of an entry, excluding the {@linkplain Command#sizeBytes size} of its commands. */
    public static final int OVERHEAD_BYTES = 1 + 4 * Long.BYTES + 1 + 3 * Long.BYTES + 1 + 2 * Integer.BYTES;

    /** The size of an {@link Entry.Turn}, excluding the {@linkplain #sizeInTurn size} of its requests. */
    public static final int TURN_OVERHEAD_BYTES = 1 + 4 * Long.BYTES + 1;

    // The flags of a request in a turn.
    private static final int ORDERED = 1;
    private static final int OWNED = 2;

    private static final byte BINARY = 2;
    private static final Object[] NOT_DECODED = {};

    /** Loaded on demand, because only a restore needs it. */
    private static final class Lazy {
        static final JsonRecords<Control> CONTROLS = JsonRecords.of(Control.class);
    }

    private final EntryCodec<?> commands;

    public EntryFormat(EntryCodec<?> commands) {
        this.commands = commands;
    }

    @Override
    public int maxBytes() {
        long largest = (long) commands.maxBytes() + Integer.BYTES + OVERHEAD_BYTES;
        return Math.clamp(largest, DEFAULT_MAX_BYTES, 1 << 30);
    }

    @Override
    public byte[] encode(Entry entry) {
        int size = OVERHEAD_BYTES;
        if (entry.operation() instanceof Entry.Turn(var requests)) {
            size = TURN_OVERHEAD_BYTES;
            for (var request : requests) {
                size += sizeInTurn(request);
            }
        }
        return Binary.encode(entry, size, EntryFormat::writeEntry);
    }

    @Override
    public Entry decode(byte[] bytes) {
        if (bytes.length > 0 && bytes[0] == BINARY) {
            return Binary.decode("an entry", bytes, EntryFormat::readEntry);
        }
        var json = JsonEntry.decode(bytes);
        return new Entry(false, json.group(), json.term(), json.timeNanos(), 0, fromJson(json.operation()));
    }

    /** The binary form loses nothing, so the leader keeps its entry with the commands that it has decoded. */
    @Override
    public Entry afterJourney(Entry entry, byte[] bytes) {
        return entry;
    }

    @Override
    public Optional<EntryFields> fields() {
        return commands.fields();
    }

    /** Skips the commands that another codec may have written, since a client may send JSON that even its own program changes. */
    @Override
    public Optional<String> lossIn(byte[] bytes) {
        List<Entry.Commands> requests = switch (decode(bytes).operation()) {
            case Entry.Turn turn -> turn.requests();
            case Entry.Commands request -> List.of(request);
            default -> List.of();
        };
        for (var request : requests) {
            for (var command : request.commands()) {
                if (command instanceof Command.Sent(var json) && (request.isOrdered() || EntryFields.isStamped(json))) {
                    var loss = Attempt.of(
                            () -> commands.lossIn(json)); // the machine halts at a command that it cannot decode
                    if (loss.failure().isEmpty() && loss.get().isPresent()) {
                        return loss.get();
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static void writeEntry(Entry entry, DataOutput out) throws IOException {
        out.writeByte(BINARY);
        out.writeLong(entry.group());
        out.writeLong(entry.term());
        out.writeLong(entry.timeNanos());
        out.writeLong(entry.wallClockMicros());
        switch (entry.operation()) {
            case Entry.Tick() -> out.writeByte('T');
            case Entry.Open(long owner, boolean evicts) -> {
                out.writeByte(evicts ? 'E' : 'O');
                writeOwner(owner, out);
            }
            case Entry.Upgrade(int format) -> {
                out.writeByte('U');
                out.writeInt(format);
            }
            case Entry.Turn(var requests) -> {
                out.writeByte('M');
                for (var request : requests) {
                    writeInTurn(request, out);
                }
            }
            case Entry.Trial() -> out.writeByte('V');
            case Entry.Passed(long index) -> {
                out.writeByte('W');
                out.writeLong(index);
            }
            case Entry.Hash() -> out.writeByte('H');
            case Entry.Snapshot(boolean isCompared) -> {
                out.writeByte('P');
                out.writeBoolean(isCompared);
            }
            case Entry.Close(long session, long owner) -> {
                out.writeByte('X');
                out.writeLong(session);
                writeOwner(owner, out);
            }
            case Entry.Commands batch -> throw new InvariantViolation("commands must be proposed within a turn");
            case Entry.Configure settings -> {
                out.writeByte('S');
                writeSettings(settings, out);
            }
            case Entry.Lead(var settings, long logNumber) -> {
                out.writeByte('L');
                writeSettings(settings, out);
                out.writeLong(logNumber);
            }
            case Entry.Restore(var control) -> {
                out.writeByte('B');
                Binary.writeBytes(Lazy.CONTROLS.encode(control), out);
            }
            case Entry.Refuse decision -> {
                out.writeByte(decision.postpones() ? 'Q' : 'R');
                Call.write(decision.call(), out);
                Binary.writeText(decision.reason(), out);
            }
        }
    }

    private static void writeOwner(long owner, DataOutput out) throws IOException {
        if (owner != Owner.NONE) {
            out.writeLong(owner);
        }
    }

    private static long readLastOwner(ByteBuffer in) {
        return in.hasRemaining() ? in.getLong() : Owner.NONE;
    }

    /** Returns the size that a request takes at most in an {@link Entry.Turn}. */
    public static int sizeInTurn(Entry.Commands request) {
        var first = request.first();
        int size = 1
                + Long.BYTES
                + Binary.varLongBytes(first.sequence())
                + Binary.varLongBytes(first.sequence() - first.acknowledged())
                + (request.owner() == Owner.NONE ? 0 : Long.BYTES)
                + Binary.varLongBytes(request.version())
                + Integer.BYTES;
        for (var command : request.commands()) {
            size += command.sizeBytes();
        }
        return size;
    }

    private static void writeInTurn(Entry.Commands request, DataOutput out) throws IOException {
        var first = request.first();
        out.writeByte((request.isOrdered() ? ORDERED : 0) | (request.owner() == Owner.NONE ? 0 : OWNED));
        out.writeLong(first.session());
        Binary.writeVarLong(first.sequence(), out);
        Binary.writeVarLong(first.sequence() - first.acknowledged(), out);
        writeOwner(request.owner(), out);
        Binary.writeVarLong(request.version(), out);
        Binary.writeList(request.commands(), Command::write, out);
    }

    private static Entry.Turn readTurn(ByteBuffer in) {
        var requests = new ArrayList<Entry.Commands>();
        while (in.hasRemaining()) {
            int flags = in.get();
            long session = in.getLong();
            long sequence = Binary.readVarLong(in);
            requests.add(new Entry.Commands(
                    new SessionRequest(session, sequence, sequence - Binary.readVarLong(in)),
                    (flags & OWNED) == 0 ? Owner.NONE : in.getLong(),
                    (flags & ORDERED) != 0,
                    (int) Binary.readVarLong(in),
                    Binary.readList(Command::read, in),
                    NOT_DECODED));
        }
        return new Entry.Turn(requests);
    }

    private static void writeSettings(Entry.Configure settings, DataOutput out) throws IOException {
        out.writeInt(settings.version());
        out.writeLong(settings.sessionTimeoutNanos());
    }

    private static Entry readEntry(ByteBuffer in) {
        return new Entry(in.get() == BINARY, in.getLong(), in.getLong(), in.getLong(), in.getLong(), readOperation(in));
    }

    private static Entry.Operation readOperation(ByteBuffer in) {
        byte tag = in.get();
        return switch (tag) {
            case 'T' -> new Entry.Tick();
            case 'O', 'E' -> new Entry.Open(readLastOwner(in), tag == 'E');
            case 'U' -> new Entry.Upgrade(in.getInt());
            case 'M' -> readTurn(in);
            case 'V' -> new Entry.Trial();
            case 'W' -> new Entry.Passed(in.getLong());
            case 'H' -> new Entry.Hash();
            case 'P' -> new Entry.Snapshot(in.get() != 0);
            case 'X' -> new Entry.Close(in.getLong(), readLastOwner(in));
            case 'C' ->
                new Entry.Commands(
                        new SessionRequest(in.getLong(), in.getLong(), in.getLong()),
                        Owner.NONE,
                        in.get() != 0,
                        in.getInt(),
                        Binary.readList(Command::read, in),
                        NOT_DECODED);
            case 'S' -> new Entry.Configure(in.getInt(), in.getLong());
            case 'L' -> new Entry.Lead(new Entry.Configure(in.getInt(), in.getLong()), in.getLong());
            case 'B' -> new Entry.Restore(Lazy.CONTROLS.decode(Binary.readBytes(in)));
            case 'R', 'Q' ->
                new Entry.Refuse(
                        Call.read(in),
                        Binary.readText(in),
                        in.hasRemaining() ? Binary.readList(Suspect::read, in) : List.of(),
                        tag == 'Q');
            default ->
                throw new IllegalArgumentException("an entry has the unknown operation " + tag + ": upgrade Gyre");
        };
    }

    private Entry.Operation fromJson(JsonEntry.Operation operation) {
        return switch (operation) {
            case JsonEntry.Tick() -> new Entry.Tick();
            case JsonEntry.Open() -> new Entry.Open(Owner.NONE, false);
            case JsonEntry.Hash() -> new Entry.Hash();
            case JsonEntry.Close(long session) -> new Entry.Close(session, Owner.NONE);
            case JsonEntry.Configure(int version, long timeout) -> new Entry.Configure(version, timeout);
            case JsonEntry.Command(var request, int version, var command) ->
                new Entry.Commands(
                        request,
                        Owner.NONE,
                        false,
                        version,
                        List.of(new Command.Sent(JsonProtocol.extract(command, commands))),
                        NOT_DECODED);
        };
    }
}
