package dev.gyre.replica.state;

import dev.gyre.replica.legacy.Suspect;
import dev.gyre.replica.wire.Binary;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Format;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The single numbers of a {@link Ledger}. They are small, and are stored whole with every change of it. */
final class Counters {
    /** Precedes the optional {@link #suspects}, where otherwise an index stands. */
    private static final long SUSPECTS_FOLLOW = -1;

    /** Stands in the same place, before any suspects, while the group {@link #isPostponing}. */
    private static final long POSTPONING = -2;

    /** Whether the group has had a {@linkplain Entry binary entry}. */
    boolean isBinary;

    /** The {@link Format} of the group. It follows from the form of the stored ledger, and is not stored here. */
    int format = Format.BASE;

    /** The identity of the group, or 0 before its first entry. */
    long group;

    /** The {@linkplain dev.gyre.replica.Context#index index} of the last command. */
    long index;

    int version = 1;
    long lastSession;
    long fencingToken;

    /** Raft's number of the group at the last {@link Entry.Lead}, or 0. */
    long logNumber;

    /** The index at which a backup or a copy of the log has last replaced the history, or 0. */
    long restoredIndex;

    /** The entry that the last decision to refuse a call was about. Decisions come in the order of the log. */
    long lastDecisionIndex;

    /** The calls that were left out because of a decision, from {@link #lastDecisionIndex} on. */
    final NavigableSet<Call> refused = new TreeSet<>();

    /** The commands that are refused with those calls, by their places, until the log reaches the decision. */
    final NavigableMap<Call, Suspect> suspects = new TreeMap<>();

    /** Whether commands are left out, because they follow a call whose refusal {@linkplain Entry.Refuse#postpones postpones} them. */
    boolean isPostponing;

    /** The sessions of a restored state whose end has not been reported to the machine yet. */
    final List<Long> endedSessions = new ArrayList<>();

    /** Returns whether the group has switched to a {@link Format}, or to a later one. */
    boolean uses(int wanted) {
        return format >= wanted;
    }

    /** Returns whether a call that the group has decided to refuse was left out. */
    boolean hasRefused(Call call) {
        return refused.contains(call) || call.logIndex() < lastDecisionIndex;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(group);
        out.writeLong(index);
        out.writeInt(version);
        out.writeLong(lastSession);
        out.writeLong(fencingToken);
        out.writeLong(logNumber);
        out.writeLong(restoredIndex);
        if (isPostponing) {
            out.writeLong(POSTPONING);
        }
        if (!suspects.isEmpty()) {
            out.writeLong(SUSPECTS_FOLLOW);
            Binary.writeList(suspects.values(), Suspect::write, out);
        }
        out.writeLong(lastDecisionIndex);
        Binary.writeList(refused, Call::write, out);
        Binary.writeList(endedSessions, (session, to) -> to.writeLong(session), out);
    }

    void read(ByteBuffer in) {
        isBinary = true;
        group = in.getLong();
        index = in.getLong();
        version = in.getInt();
        lastSession = in.getLong();
        fencingToken = in.getLong();
        logNumber = in.getLong();
        restoredIndex = in.getLong();
        lastDecisionIndex = in.getLong();
        isPostponing = lastDecisionIndex == POSTPONING;
        if (isPostponing) {
            lastDecisionIndex = in.getLong();
        }
        suspects.clear();
        if (lastDecisionIndex == SUSPECTS_FOLLOW) {
            Binary.readList(Suspect::read, in).forEach(suspect -> suspects.put(suspect.place(), suspect));
            lastDecisionIndex = in.getLong();
        }
        refused.clear();
        refused.addAll(Binary.readList(Call::read, in));
        endedSessions.clear();
        endedSessions.addAll(Binary.readList(ByteBuffer::getLong, in));
    }
}
