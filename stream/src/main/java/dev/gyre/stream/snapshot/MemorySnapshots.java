package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Snapshot storage on the heap, shared by the workers of one process. A {@code LocalJob} uses it unless it is durable,
 * and so do tests and simulations. It survives the failure of a worker, but not the end of the process.
 *
 * <p>This class is thread-safe, and gives each worker its own {@linkplain #store view}.
 *
 * @hidden
 */
@Internal
public final class MemorySnapshots {
    /** The content of an object, with its checksums. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record StoredObject(byte[] bytes, BlockChecksums sums) {}

    private final long maxBytes;
    private final TreeMap<String, StoredObject> objects = new TreeMap<>();
    private long size;

    /** Creates an empty storage that is limited only by the heap. */
    public MemorySnapshots() {
        this(Long.MAX_VALUE);
    }

    /**
     * Creates an empty storage with a size limit.
     *
     * @param maxBytes the maximum total size of all objects. A write that would exceed it fails with
     *     {@link ErrorCode#TEMPORARILY_UNAVAILABLE}.
     */
    public MemorySnapshots(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Returns a view of the storage for one worker.
     *
     * @param loop runs the completion of promises on the worker's thread, either immediately or later
     */
    public SnapshotStore store(Executor loop) {
        return new Store(loop);
    }

    /** Returns the total size of all objects in bytes. */
    public synchronized long size() {
        return size;
    }

    /**
     * Flips one bit of a stored object, to simulate disk corruption in tests.
     *
     * @param bit the index of the bit, modulo the number of bits in the object
     * @throws IllegalArgumentException if the object does not exist or is empty
     */
    public synchronized void damage(String name, long bit) {
        var object = objects.get(name);
        if (object == null || object.bytes.length == 0) {
            throw new IllegalArgumentException("cannot damage " + name + ": the object does not exist or is empty");
        }
        long at = Math.floorMod(bit, object.bytes.length * 8L);
        object.bytes[(int) (at / 8)] ^= (byte) (1 << at % 8);
    }

    private synchronized Outcome<SnapshotStore.Stored> put(String name, List<ByteBuffer> content) {
        if (objects.containsKey(name)) {
            return Outcome.of(StoreOutcomeFactory.exists(name));
        }
        var sums = BlockChecksums.of(content);
        if (sums.size() > maxBytes - size || sums.size() > Integer.MAX_VALUE - 64) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    "the snapshots in memory take " + size + " bytes, and the " + sums.size() + " bytes of " + name
                            + " would exceed the limit of " + maxBytes
                            + "; raise the limit, or keep snapshots in a directory");
        }
        var all = ByteBuffer.allocate((int) sums.size());
        content.forEach(slice -> all.put(slice.duplicate()));
        objects.put(name, new StoredObject(all.array(), sums));
        size += sums.size();
        return new Outcome.Ok<>(new SnapshotStore.Stored(name, sums.size()));
    }

    private synchronized Outcome<byte[]> read(String name, long offset, int length) {
        var object = objects.get(name);
        if (object == null) {
            return Outcome.of(StoreOutcomeFactory.missing(name));
        }
        if (offset > object.bytes.length - length) {
            return StoreOutcomeFactory.tooShort(name, object.bytes.length, offset, length);
        }
        int from = (int) BlockChecksums.alignDown(offset);
        int to = (int) object.sums.alignUp(offset + length);
        var damage = object.sums.damage(ByteBuffer.wrap(object.bytes, from, Math.max(0, to - from)), from);
        return damage.isPresent()
                ? Outcome.of(StoreOutcomeFactory.damaged(name, damage.getAsLong(), "checksum mismatch in a block"))
                : new Outcome.Ok<>(Arrays.copyOfRange(object.bytes, (int) offset, (int) offset + length));
    }

    private synchronized Outcome<SnapshotStore.Deleted> delete(String name) {
        var object = objects.remove(name);
        size -= object == null ? 0 : object.bytes.length;
        return new Outcome.Ok<>(new SnapshotStore.Deleted(name));
    }

    private synchronized Outcome<List<String>> list() {
        return new Outcome.Ok<>(List.copyOf(objects.navigableKeySet()));
    }

    private final class Store implements SnapshotStore {
        private final Executor loop;

        Store(Executor loop) {
            this.loop = loop;
        }

        private <T> Promise<T> done(Outcome<T> outcome) {
            var promise = new Promise<T>();
            loop.execute(() -> promise.complete(outcome));
            return promise;
        }

        @Override
        public Promise<Stored> put(String name, List<ByteBuffer> content) {
            Storage.checkName(name);
            return done(MemorySnapshots.this.put(name, content));
        }

        @Override
        public Promise<byte[]> read(String name, long offset, int length) {
            StoreOutcomeFactory.checkPart(offset, length);
            return done(MemorySnapshots.this.read(name, offset, length));
        }

        @Override
        public Promise<Deleted> delete(String name) {
            return done(MemorySnapshots.this.delete(name));
        }

        @Override
        public Promise<List<String>> list() {
            return done(MemorySnapshots.this.list());
        }
    }
}
