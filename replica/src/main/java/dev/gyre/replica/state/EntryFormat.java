package dev.gyre.replica.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.raft.engine.Control;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.wire.Binary;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.JsonProtocol;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The stored forms of an {@link Entry}. The binary one is the byte 2, the group, the term, the time and the time of day
 * (8 bytes each), a tag for the operation, and its components. The other is a JSON object.
 */
public final class EntryFormat implements EntryCodec<Entry> {
    /** The maximum size of an entry, excluding the {@linkplain Command#sizeBytes size} of its commands. */
    public static final int OVERHEAD_BYTES = 1 + 4 * Long.BYTES + 1 + 3 * Long.BYTES + 1 + 2 * Integer.BYTES;

    private static final byte BINARY = 2;
    private static final Object[] NOT_DECODED = {};

    /** Loaded on demand, because a new group needs none of this. */
    private static final class Lazy {
        static final JsonRecords<JsonEntry> ENTRIES = JsonRecords.of(JsonEntry.class);
        static final JsonRecords<Control> CONTROLS = JsonRecords.of(Control.class);
    }

    /** An entry as release 0.2.0 writes it. */
    @JsonTypeName("entry")
    record JsonEntry(long group, long term, long timeNanos, JsonOperation operation) {}

    sealed interface JsonOperation {
        record Tick() implements JsonOperation {}

        record Open() implements JsonOperation {}

        record Close(long session) implements JsonOperation {}

        @JsonTypeName("command")
        record OneCommand(SessionRequest request, int version, Encoded command) implements JsonOperation {}

        record Configure(int version, long sessionTimeoutNanos) implements JsonOperation {}

        record Hash() implements JsonOperation {}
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
        if (!entry.isBinary()) {
            return Lazy.ENTRIES.encode(
                    new JsonEntry(entry.group(), entry.term(), entry.timeNanos(), toJson(entry.operation())));
        }
        int size = OVERHEAD_BYTES;
        if (entry.operation() instanceof Entry.Commands batch) {
            for (var command : batch.commands()) {
                size += command.sizeBytes();
            }
        }
        return Binary.encode(entry, size, EntryFormat::writeEntry);
    }

    @Override
    public Entry decode(byte[] bytes) {
        if (bytes.length > 0 && bytes[0] == BINARY) {
            return Binary.decode("an entry", bytes, EntryFormat::readEntry);
        }
        var json = Lazy.ENTRIES.decode(bytes);
        return new Entry(false, json.group, json.term, json.timeNanos, 0, fromJson(json.operation));
    }

    /** The binary form loses nothing, so the leader keeps its entry with the commands that it has decoded. */
    @Override
    public Entry afterJourney(Entry entry, byte[] bytes) {
        return entry.isBinary() ? entry : decode(bytes);
    }

    private static void writeEntry(Entry entry, DataOutput out) throws IOException {
        out.writeByte(BINARY);
        out.writeLong(entry.group());
        out.writeLong(entry.term());
        out.writeLong(entry.timeNanos());
        out.writeLong(entry.wallClockMicros());
        switch (entry.operation()) {
            case Entry.Tick() -> out.writeByte('T');
            case Entry.Open() -> out.writeByte('O');
            case Entry.Hash() -> out.writeByte('H');
            case Entry.Close(long session) -> {
                out.writeByte('X');
                out.writeLong(session);
            }
            case Entry.Commands batch -> {
                out.writeByte('C');
                out.writeLong(batch.first().session());
                out.writeLong(batch.first().sequence());
                out.writeLong(batch.first().acknowledged());
                out.writeBoolean(batch.isOrdered());
                out.writeInt(batch.version());
                Binary.writeList(batch.commands(), Command::write, out);
            }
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
            case Entry.Refuse(var call, var reason) -> {
                out.writeByte('R');
                Call.write(call, out);
                Binary.writeText(reason, out);
            }
        }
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
            case 'O' -> new Entry.Open();
            case 'H' -> new Entry.Hash();
            case 'X' -> new Entry.Close(in.getLong());
            case 'C' ->
                new Entry.Commands(
                        new SessionRequest(in.getLong(), in.getLong(), in.getLong()),
                        in.get() != 0,
                        in.getInt(),
                        Binary.readList(Command::read, in),
                        NOT_DECODED);
            case 'S' -> new Entry.Configure(in.getInt(), in.getLong());
            case 'L' -> new Entry.Lead(new Entry.Configure(in.getInt(), in.getLong()), in.getLong());
            case 'B' -> new Entry.Restore(Lazy.CONTROLS.decode(Binary.readBytes(in)));
            case 'R' -> new Entry.Refuse(Call.read(in), Binary.readText(in));
            default ->
                throw new IllegalArgumentException("an entry has the unknown operation " + tag + ": upgrade Gyre");
        };
    }

    private JsonOperation toJson(Entry.Operation operation) {
        return switch (operation) {
            case Entry.Tick() -> new JsonOperation.Tick();
            case Entry.Open() -> new JsonOperation.Open();
            case Entry.Hash() -> new JsonOperation.Hash();
            case Entry.Close(long session) -> new JsonOperation.Close(session);
            case Entry.Configure(int version, long timeout) -> new JsonOperation.Configure(version, timeout);
            case Entry.Commands one
            when one.commands().getFirst() instanceof Command.Sent(var bytes) ->
                new JsonOperation.OneCommand(one.first(), one.version(), JsonProtocol.embed(bytes, commands));
            default -> throw new InvariantViolation("release 0.2.0 has no entry for " + operation);
        };
    }

    private Entry.Operation fromJson(JsonOperation operation) {
        return switch (operation) {
            case JsonOperation.Tick() -> new Entry.Tick();
            case JsonOperation.Open() -> new Entry.Open();
            case JsonOperation.Hash() -> new Entry.Hash();
            case JsonOperation.Close(long session) -> new Entry.Close(session);
            case JsonOperation.Configure(int version, long timeout) -> new Entry.Configure(version, timeout);
            case JsonOperation.OneCommand(var request, int version, var command) ->
                new Entry.Commands(
                        request,
                        false,
                        version,
                        List.of(new Command.Sent(JsonProtocol.extract(command, commands))),
                        NOT_DECODED);
        };
    }
}
