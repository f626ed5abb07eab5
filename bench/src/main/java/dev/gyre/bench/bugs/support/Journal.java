package dev.gyre.bench.bugs.support;

import dev.gyre.core.Outcome;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * An append-only file of records, with group commit. It is never compacted, because a test lasts only minutes.
 *
 * <p>A frame consists of a length, a checksum and a record as JSON. Each checksum also covers the previous one, so that
 * a leftover frame from before a crash is not mistaken for the successor of a newer one. Recovery keeps the frames up
 * to the first invalid one. A full disk or a failed sync stops the node.
 *
 * @param <R> the type of the records
 */
public final class Journal<R> {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** A mistake that a service's bug makes in its journal. */
    public enum Flaw {
        /** The journal is correct. */
        NONE,
        /** Recovery leaves an invalid frame in the file, and appends after it. */
        TORN_TAIL_KEPT,
        /** Recovery reports an invalid frame as corruption. */
        TORN_TAIL_FATAL,
        /** A failed sync counts as successful. */
        FAILED_SYNC_IGNORED
    }

    private record Waiter(long writes, Runnable action) {}

    private final StorageFile file;
    private final Flaw flaw;
    private final Queue<Waiter> waiters = new ArrayDeque<>();
    private int lastChecksum;

    /** The number of writes. Opening counts as one, because the file's name and the recovered frames need a sync. */
    private long writes = 1;

    private long durableWrites;
    private boolean isSyncing = true;

    /** Opens or creates a journal, and passes its records to {@code replay} in order. */
    public Journal(Storage storage, String name, Class<R> type, Flaw flaw, Consumer<R> replay) {
        this.file = storage.open(name);
        this.flaw = flaw;
        int validBytes = recover(type, replay);
        if (validBytes < file.size()) {
            dropTornTail(validBytes);
        }
        storage.sync().whenDone(outcome -> {
            check(outcome);
            sync();
        });
    }

    /** Writes a record, and starts to make it durable. */
    public void append(R record) {
        byte[] json = Json.encode(record);
        lastChecksum = checksum(json);
        file.append(ByteBuffer.allocate(HEADER_BYTES + json.length)
                .putInt(json.length)
                .putInt(lastChecksum)
                .put(json)
                .flip());
        writes++;
        if (!isSyncing) {
            sync();
        }
    }

    /** Runs an action once all records so far are durable, which may be at once. Actions run in order. */
    public void whenDurable(Runnable action) {
        if (durableWrites == writes && waiters.isEmpty()) {
            action.run();
        } else {
            waiters.add(new Waiter(writes, action));
        }
    }

    /** Replays and rewrites the valid frames, and returns their total length. */
    private int recover(Class<R> type, Consumer<R> replay) {
        var bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
        file.read(0, bytes);
        bytes.flip();
        int validBytes = 0;
        while (bytes.remaining() >= HEADER_BYTES) {
            int length = bytes.getInt();
            int expected = bytes.getInt();
            if (length <= 0 || length > bytes.remaining()) {
                break;
            }
            var json = new byte[length];
            bytes.get(json);
            if (checksum(json) != expected) {
                break;
            }
            lastChecksum = expected;
            validBytes = bytes.position();
            replay.accept(Json.decode(json, type));
        }
        if (validBytes > 0) {
            // After a failed sync, frames can be readable although no later sync would write them to the disk.
            file.write(0, bytes.slice(0, validBytes));
        }
        return validBytes;
    }

    private void dropTornTail(int validBytes) {
        if (flaw == Flaw.TORN_TAIL_FATAL) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT, file.name() + " has an invalid frame at offset " + validBytes);
        }
        if (flaw != Flaw.TORN_TAIL_KEPT) {
            file.truncate(validBytes);
        }
    }

    private int checksum(byte[] json) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, lastChecksum));
        crc.update(json);
        return (int) crc.getValue();
    }

    private void sync() {
        isSyncing = true;
        long covered = writes;
        file.sync().whenDone(outcome -> {
            check(outcome);
            durableWrites = covered;
            while (!waiters.isEmpty() && waiters.element().writes() <= durableWrites) {
                waiters.remove().action().run();
            }
            isSyncing = false;
            if (durableWrites < writes) {
                sync();
            }
        });
    }

    private void check(Outcome<Storage.Synced> outcome) {
        if (!(outcome instanceof Outcome.Ok) && flaw != Flaw.FAILED_SYNC_IGNORED) {
            throw new StorageException(StorageException.Kind.FAILED, "cannot sync " + file.name());
        }
    }
}
