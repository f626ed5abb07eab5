package dev.gyre.raft.storage;

import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.core.Position;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The file beside a log that tells rot from a torn write. Behind the last batch on the disk nothing vouches for it: if it is damaged, a crash may have cut
 * its write short, and nobody relied on it; or it was synced, and acknowledged, and has changed since. So each time that a sync is done, and before anybody
 * is told, the number of its batch is written here, with the vote and the end of the log.
 *
 * <p><b>What it costs and proves.</b> That write is not forced: it is a copy of some hundred bytes, where another fsync would double what an entry takes. The
 * operating system has it, so it outlives a process that is killed. A power failure may take the latest ones, until {@link #force}, which a log does when it
 * comes to rest. A pledge that is there is always true; one that is missing proves nothing, and a damaged last batch then counts as torn.
 *
 * <p>Two slots in different sectors are written in turn, so that a torn or damaged one leaves the other.
 */
final class DurabilityPledgeFile {
    static final String NAME = "pledge";

    private static final int MAGIC = 0x47795250;
    /** A sector of most disks: it is there whole, or not at all. */
    static final int SLOT_BYTES = 4096;

    private static final int SLOTS = 2;

    private final StorageFile file;
    private final ByteSink bytes = new ByteSink();
    private DurabilityPledge latest;

    /** Opens the file, or makes it. */
    DurabilityPledgeFile(Storage storage, DurabilityPledge latest) {
        this.latest = latest;
        this.file = storage.open(NAME);
        if (file.size() < SLOTS * SLOT_BYTES) {
            // All of it at once: from now on it does not grow, and needs no room.
            file.write(file.size(), ByteBuffer.allocate((int) (SLOTS * SLOT_BYTES - file.size())));
        }
    }

    /** The latest pledge of a log; {@link DurabilityPledge#NONE} if there is none, as of logs that were written before there were any. */
    static DurabilityPledge read(Storage storage) {
        var latest = DurabilityPledge.NONE;
        if (storage.list().contains(NAME)) {
            try (var file = storage.open(NAME)) {
                for (int slot = 0; slot < SLOTS; slot++) {
                    var found = read(ReadAndSyncHelpers.read(file, (long) slot * SLOT_BYTES, SLOT_BYTES));
                    latest = found.number() > latest.number() ? found : latest;
                }
            }
        }
        return latest;
    }

    /** The pledge of a slot; {@link DurabilityPledge#NONE} if there is none, or it is damaged. */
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
            if (!isSound(from)) {
                return DurabilityPledge.NONE;
            }
            long membersIndex = from.getLong();
            // files that were written before this was known have zeros here
            return new DurabilityPledge(
                    number, batch, hardState, last, lacksUpTo, isSound(from) ? membersIndex : Long.MAX_VALUE);
        } catch (BufferUnderflowException | IllegalArgumentException damaged) {
            return DurabilityPledge.NONE;
        }
    }

    /** Whether the checksum that comes next is that of all before it. */
    private static boolean isSound(ByteBuffer from) {
        int end = from.position();
        return Frame.crc(from.slice(0, end)) == from.getInt();
    }

    /** From now on pledges say that an entry changed the members, or may have. */
    void membersChangeAt(long index) {
        latest = latest.membersAt(index);
    }

    /** Writes that a batch is synced, and where the log stands with it. */
    void write(long batch, LogStateAtBatchBoundary mark, Position lacksUpTo) {
        put(latest.next(batch, mark.hardState(), mark.last(), lacksUpTo));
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

    /** Writes the latest pledge into both slots, and makes it durable. */
    Promise<Storage.Synced> force() {
        put(latest.next(latest.batch(), latest.hardState(), latest.last(), latest.lacksUpTo()));
        return file.sync();
    }

    void close() {
        file.close();
    }
}
