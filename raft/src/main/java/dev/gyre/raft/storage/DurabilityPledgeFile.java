package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.core.Position;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The file {@code pledge}, which distinguishes a corrupted last batch from a torn write.
 *
 * <p>Every batch proves that the one before it was synced, but nothing in the log proves that of the last batch. If it
 * is invalid, either a crash interrupted its write, and it can be discarded, or it was synced and acknowledged and has
 * been corrupted since. So after each fsync, and before anything is acknowledged, the batch's number is written to this
 * file, together with the vote and the end of the log.
 *
 * <p>That write is not synced, because a second fsync would double the latency of an entry. It reaches the operating
 * system, so it survives a killed process. A power failure can lose the latest pledges unless {@link #force} was
 * called, which the log does when it becomes idle. A pledge that exists is always true. A missing one proves nothing,
 * and an invalid last batch then counts as torn.
 *
 * <p>Two slots in different sectors are written alternately, so a torn or corrupted slot leaves the other intact.
 */
final class DurabilityPledgeFile {
    static final String NAME = "pledge";

    private static final int MAGIC = 0x47795250;
    /** The sector size of most disks, which write a sector atomically. */
    static final int SLOT_BYTES = 4096;

    private static final int SLOTS = 2;

    private final StorageFile file;
    private final ByteSink bytes;
    private DurabilityPledge latest;

    /** Opens the file, and creates it if it does not exist. */
    DurabilityPledgeFile(Storage storage, DurabilityPledge latest, ByteSink scratch) {
        this.bytes = scratch;
        this.latest = latest;
        this.file = storage.open(NAME);
        if (file.size() < SLOTS * SLOT_BYTES) {
            // Allocate both slots now, so that later writes cannot fail for lack of space.
            file.write(file.size(), ByteBuffer.allocate((int) (SLOTS * SLOT_BYTES - file.size())));
        }
    }

    /** Returns the latest pledge of a log, or {@link DurabilityPledge#NONE} if it has no valid one. */
    static DurabilityPledge read(Storage storage) {
        var latest = DurabilityPledge.NONE;
        if (storage.list().contains(NAME)) {
            try (var file = storage.open(NAME)) {
                for (int slot = 0; slot < SLOTS; slot++) {
                    var found = read(FileReads.read(file, (long) slot * SLOT_BYTES, SLOT_BYTES));
                    latest = found.number() > latest.number() ? found : latest;
                }
            }
        }
        return latest;
    }

    /** Returns the pledge in a slot, or {@link DurabilityPledge#NONE} if the slot is empty or corrupt. */
    static DurabilityPledge read(ByteBuffer from) {
        try {
            if (from.getInt() != MAGIC) {
                return DurabilityPledge.NONE;
            }
            long number = from.getLong();
            long batch = from.getLong();
            var hardState = LogRecords.hardState(from);
            var last = new Position(from.getLong(), from.getLong());
            var lacksUpTo = new Position(from.getLong(), from.getLong());
            if (!checksumMatches(from)) {
                return DurabilityPledge.NONE;
            }
            long membersIndex = from.getLong();
            // A slot of an earlier release has zeros here, so the second checksum does not match.
            return new DurabilityPledge(
                    number, batch, hardState, last, lacksUpTo, checksumMatches(from) ? membersIndex : Long.MAX_VALUE);
        } catch (BufferUnderflowException | IllegalArgumentException damaged) {
            return DurabilityPledge.NONE;
        }
    }

    /** Reads a checksum, and returns whether it matches all bytes before it. */
    private static boolean checksumMatches(ByteBuffer from) {
        int end = from.position();
        return Frame.crc(from.slice(0, end)) == from.getInt();
    }

    /** Records, for all later pledges, that the entry at {@code index} may have changed the membership. */
    void membersChangeAt(long index) {
        latest = latest.membersAt(index);
    }

    /** Records that a batch is synced, together with the state of the log after it. */
    void write(long batch, LogState state, Position lacksUpTo) {
        put(latest.next(batch, state.hardState(), state.last(), lacksUpTo));
    }

    private void put(DurabilityPledge pledge) {
        latest = pledge;
        bytes.clear();
        bytes.putInt(MAGIC);
        bytes.putLong(latest.number());
        bytes.putLong(latest.batch());
        LogRecords.put(bytes, latest.hardState());
        put(latest.last());
        put(latest.lacksUpTo());
        bytes.putInt(Frame.crc(bytes.view()));
        bytes.putLong(latest.membersIndex());
        bytes.putInt(Frame.crc(bytes.view()));
        file.write(latest.number() % SLOTS * SLOT_BYTES, bytes.view());
    }

    private void put(Position position) {
        bytes.putLong(position.index());
        bytes.putLong(position.term());
    }

    /** Copies the latest pledge into the other slot, and syncs the file. */
    Promise<Storage.Synced> force() {
        put(latest.next(latest.batch(), latest.hardState(), latest.last(), latest.lacksUpTo()));
        return file.sync();
    }

    void close() {
        file.close();
    }
}
