package dev.gyre.raft.storage;

import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the records of a batch. A record is a type byte, followed by the fields of that type. */
final class LogRecords {
    static final int START = 1;
    static final int HARD_STATE = 2;
    static final int TRUNCATE = 3;
    static final int DATA = 4;
    static final int NO_OP = 5;
    static final int CONFIGURATION = 6;
    static final int SNAPSHOT_KEPT = 7;
    static final int SNAPSHOT_INSTALLED = 8;

    /**
     * A truncation to the intact entries before damage, written by the recovery that found it: see {@link LogReplay}.
     */
    static final int MENDED = 9;

    /** The group that the log belongs to: see {@link GroupIdentity}. */
    static final int IDENTITY = 10;

    /** The addresses and progress of the members: see {@link Roster}. */
    static final int ROSTER = 11;

    private LogRecords() {}

    static void putStart(ByteSink sink, LogState state) {
        sink.putByte(START);
        put(sink, state.hardState());
        put(sink, state.snapshot());
        sink.putLong(state.lastIndex());
        if (!state.identity().equals(GroupIdentity.NONE)) {
            putIdentity(sink, state.identity());
        }
        if (!state.roster().equals(Roster.NONE)) {
            putRoster(sink, state.roster());
        }
    }

    static void putRoster(ByteSink sink, Roster roster) {
        sink.putByte(ROSTER);
        sink.putLong(roster.term());
        sink.putLong(roster.revision());
        sink.putLong(roster.membershipIndex());
        sink.putInt(roster.members().size());
        for (var member : roster.members()) {
            sink.putText(member.id());
            sink.putText(member.address());
            sink.putLong(member.floor().term());
            sink.putLong(member.floor().index());
        }
    }

    /** Reads a roster if one comes next. Like an identity, it is not a {@link LogRecord}. */
    static Optional<Roster> roster(ByteBuffer from) {
        if (!from.hasRemaining() || from.get(from.position()) != ROSTER) {
            return Optional.empty();
        }
        from.get();
        long term = from.getLong();
        long revision = from.getLong();
        long membershipIndex = from.getLong();
        List<Roster.Member> members = new ArrayList<>();
        for (int count = from.getInt(); count > 0; count--) {
            members.add(new Roster.Member(text(from), text(from), new Roster.Floor(from.getLong(), from.getLong())));
        }
        return Optional.of(new Roster(term, revision, membershipIndex, members));
    }

    static void putIdentity(ByteSink sink, GroupIdentity identity) {
        sink.putByte(IDENTITY);
        sink.putLong(identity.number());
        sink.putByte(identity.isCertain() ? 1 : 0);
        sink.putLong(identity.learnsUpTo().index());
        sink.putLong(identity.learnsUpTo().term());
        sink.putLong(identity.forgottenTerm());
    }

    /**
     * Reads an identity if one comes next. It is not a {@link LogRecord}, because programs switch exhaustively over
     * that sealed interface.
     */
    static Optional<GroupIdentity> identity(ByteBuffer from) {
        if (!from.hasRemaining() || from.get(from.position()) != IDENTITY) {
            return Optional.empty();
        }
        from.get();
        return Optional.of(new GroupIdentity(
                from.getLong(), from.get() != 0, new Position(from.getLong(), from.getLong()), from.getLong()));
    }

    /** Reads the next record of a batch. */
    static <E> LogRecord<E> next(ByteBuffer from, EntryCodec<E> codec) {
        int type = from.get();
        return switch (type) {
            case START -> new LogRecord.Start<>(hardState(from), snapshot(from), from.getLong());
            case HARD_STATE -> new LogRecord.HardState<>(hardState(from));
            case TRUNCATE, MENDED -> new LogRecord.Truncated<>(from.getLong());
            case SNAPSHOT_KEPT -> new LogRecord.SnapshotKept<>(snapshot(from));
            case SNAPSHOT_INSTALLED -> new LogRecord.SnapshotInstalled<>(snapshot(from));
            default -> new LogRecord.Appended<>(entry(type, from, codec));
        };
    }

    static void putHardState(ByteSink sink, HardState state) {
        sink.putByte(HARD_STATE);
        put(sink, state);
    }

    static void putTruncate(ByteSink sink, long fromIndex) {
        sink.putByte(TRUNCATE);
        sink.putLong(fromIndex);
    }

    static void putMended(ByteSink sink, long fromIndex) {
        sink.putByte(MENDED);
        sink.putLong(fromIndex);
    }

    static void putSnapshot(ByteSink sink, int type, Snapshot snapshot) {
        sink.putByte(type);
        put(sink, snapshot);
    }

    static <E> void putEntry(ByteSink sink, Entry<E> entry, EntryCodec<E> codec) {
        switch (entry) {
            case Entry.Data<E>(long index, long term, E value, int sizeBytes) -> {
                int bytes = codec.sizeBytes(value);
                if (bytes > codec.maxBytes()) {
                    throw new IllegalArgumentException(
                            "entry " + index + " has " + bytes + " bytes, and the codec allows " + codec.maxBytes()
                                    + ": it must be refused when it is proposed");
                }
                putPosition(sink, DATA, index, term);
                sink.putInt(sizeBytes);
                sink.putInt(bytes);
                codec.write(value, sink.next(bytes));
            }
            case Entry.NoOp<E>(long index, long term) -> putPosition(sink, NO_OP, index, term);
            case Entry.Configuration<E>(long index, long term, Membership membership) -> {
                putPosition(sink, CONFIGURATION, index, term);
                put(sink, membership);
            }
        }
    }

    private static void putPosition(ByteSink sink, int type, long index, long term) {
        sink.putByte(type);
        sink.putLong(index);
        sink.putLong(term);
    }

    /** Reads an entry whose type has been read. */
    static <E> Entry<E> entry(int type, ByteBuffer from, EntryCodec<E> codec) {
        long index = from.getLong();
        long term = from.getLong();
        return switch (type) {
            case DATA -> {
                int sizeBytes = from.getInt();
                yield new Entry.Data<>(index, term, codec.read(slice(from)), sizeBytes);
            }
            case NO_OP -> new Entry.NoOp<>(index, term);
            case CONFIGURATION -> new Entry.Configuration<>(index, term, membership(from));
            default -> throw new IllegalArgumentException("a record has the unknown type " + type);
        };
    }

    static void put(ByteSink sink, HardState state) {
        sink.putLong(state.term());
        sink.putText(state.votedFor());
    }

    static HardState hardState(ByteBuffer from) {
        return new HardState(from.getLong(), text(from));
    }

    private static void put(ByteSink sink, Snapshot snapshot) {
        sink.putLong(snapshot.last().index());
        sink.putLong(snapshot.last().term());
        put(sink, snapshot.membership());
        sink.putLong(snapshot.sizeBytes());
        sink.putInt(snapshot.crc32c());
    }

    private static Snapshot snapshot(ByteBuffer from) {
        var last = new Position(from.getLong(), from.getLong());
        return new Snapshot(last, membership(from), from.getLong(), from.getInt());
    }

    private static void put(ByteSink sink, Membership membership) {
        sink.putTexts(membership.voters());
        sink.putTexts(membership.outgoing());
        sink.putTexts(membership.learners());
    }

    private static Membership membership(ByteBuffer from) {
        return new Membership(texts(from), texts(from), texts(from));
    }

    private static List<String> texts(ByteBuffer from) {
        int count = from.getInt();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(text(from));
        }
        return texts;
    }

    static String text(ByteBuffer from) {
        var slice = slice(from);
        var bytes = new byte[slice.remaining()];
        slice.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Reads a length, and returns a view of that many following bytes. */
    private static ByteBuffer slice(ByteBuffer from) {
        int length = from.getInt();
        if (length < 0 || length > from.remaining()) {
            throw new IllegalArgumentException(
                    "a record claims " + length + " bytes, but only " + from.remaining() + " remain");
        }
        var slice = from.slice(from.position(), length);
        from.position(from.position() + length);
        return slice;
    }
}
