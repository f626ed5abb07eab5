package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * What all replicas agree on: the objects that are there, and those that are being put. Changed by entries alone, in the order of their log; what it answers to one is the
 * same at every replica.
 */
final class ObjectStoreStateMachine {
    private final TreeMap<String, ChunkedSnapshotObject> sealed = new TreeMap<>();
    private final TreeMap<Long, ChunkedSnapshotObject> open = new TreeMap<>();
    private long counted;
    private long countedOpen;
    private long fence;

    /** The objects that are there, by their names. */
    Collection<ChunkedSnapshotObject> sealed() {
        return Collections.unmodifiableCollection(sealed.values());
    }

    /** The objects that are being put, in the order in which they were begun. */
    Collection<ChunkedSnapshotObject> open() {
        return Collections.unmodifiableCollection(open.values());
    }

    /** The index of the last entry that withdrew a put which came, or is to come, at once: those that knew less are refused. */
    long fence() {
        return fence;
    }

    /** What all of them count for against the bound, in bytes. */
    long counted() {
        return counted;
    }

    /**
     * Applies an entry.
     *
     * @return of a {@link SnapshotStoreLogEntry.Begin} its index, of a {@link SnapshotStoreLogEntry.Seal} and a {@link SnapshotStoreLogEntry.Whole} the size, of a {@link SnapshotStoreLogEntry.Delete} and {@link SnapshotStoreLogEntry.Drop} whether there was
     *     something (1 or 0); or why nothing has changed
     */
    Outcome<Long> apply(long index, SnapshotStoreLogEntry entry) {
        return switch (entry) {
            case SnapshotStoreLogEntry.Begin begin -> begin(index, begin);
            case SnapshotStoreLogEntry.Chunk(var ticket, var put, var number, var piece) -> add(put, number, piece);
            case SnapshotStoreLogEntry.Seal(var ticket, var put, var checksum) -> seal(put, checksum);
            case SnapshotStoreLogEntry.Whole whole -> store(whole);
            case SnapshotStoreLogEntry.Drop(var ticket, var put, var name) -> {
                fence = put < 0 ? index : fence;
                yield StoreOutcomeFactory.ok(drop(put, name) ? 1L : 0L);
            }
            case SnapshotStoreLogEntry.Delete(var ticket, var name) -> StoreOutcomeFactory.ok(delete(name) ? 1L : 0L);
        };
    }

    private Outcome<Long> begin(long index, SnapshotStoreLogEntry.Begin begin) {
        var object = new ChunkedSnapshotObject(begin.name(), index, begin.size(), begin.chunkBytes());
        return entered(object, begin.maxBytes()).map(ok -> index);
    }

    private Outcome<Long> store(SnapshotStoreLogEntry.Whole whole) {
        if (whole.fence() < fence) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.ABORT,
                    "another put was withdrawn at index " + fence + " before " + whole.name() + " came: put it again");
        }
        var piece = whole.piece();
        var object = new ChunkedSnapshotObject(whole.name(), whole.put(), piece.length(), Math.max(1, piece.length()));
        var entered = entered(object, whole.maxBytes());
        if (entered instanceof Outcome.Ok) {
            if (piece.length() > 0) {
                object.add(0, piece);
            }
            see(object);
        }
        return entered;
    }

    /** Sets room aside for an object, if there is some and its name is free. Its size. */
    private Outcome<Long> entered(ChunkedSnapshotObject object, long maxBytes) {
        if (sealed.containsKey(object.name())) {
            return StoreOutcomeFactory.exists(object.name());
        }
        if (object.counted() > maxBytes - counted) {
            return full(object.name(), object.counted(), maxBytes);
        }
        enter(object);
        return StoreOutcomeFactory.ok(object.size());
    }

    /** There is no room. */
    private Outcome<Long> full(String name, long more, long maxBytes) {
        return StoreOutcomeFactory.failed(
                ErrorCode.TEMPORARILY_UNAVAILABLE,
                "replicated snapshots have " + counted + " bytes, " + countedOpen
                        + " of them in objects that are being put, and with the " + more + " of " + name
                        + " more than the bound of " + maxBytes
                        + ": raise maxBytes of ReplicatedSnapshots.Settings, which holds 2 to 3 states, or keep snapshots"
                        + " in a folder that all nodes reach (ClusterJob.Settings.snapshotsIn)");
    }

    private Outcome<Long> add(long put, int number, SnapshotStoreLogEntry.Piece piece) {
        var object = open.get(put);
        if (object == null) {
            return gone(put);
        }
        return object.add(number, piece)
                ? StoreOutcomeFactory.ok((long) number)
                : StoreOutcomeFactory.failed(
                        ErrorCode.PRECONDITION_FAILED,
                        "chunk " + number + " of " + piece.length() + " bytes is none of " + object.name());
    }

    private static Outcome<Long> gone(long put) {
        return StoreOutcomeFactory.failed(
                ErrorCode.ABORT,
                "put " + put + " was given up, since nothing was heard of it: put it under a new name");
    }

    private Outcome<Long> seal(long put, int checksum) {
        var object = open.get(put);
        if (object == null) {
            return gone(put);
        }
        if (!object.isSealedBy(checksum)) {
            remove(object);
            return StoreOutcomeFactory.failed(
                    SnapshotStore.DAMAGED,
                    object.name() + " has " + object.present() + " chunks, and is not what was to be sealed");
        }
        if (sealed.containsKey(object.name())) {
            remove(object);
            return StoreOutcomeFactory.exists(object.name());
        }
        see(object);
        return StoreOutcomeFactory.ok(object.size());
    }

    /** From now on an object is there. */
    private void see(ChunkedSnapshotObject object) {
        open.remove(object.put());
        countedOpen -= object.counted();
        sealed.put(object.name(), object);
    }

    private boolean drop(long put, String name) {
        var object = open.get(put);
        if (object != null) {
            remove(object);
            return true;
        }
        var there = sealed.get(name);
        return there != null && there.put() == put && delete(name);
    }

    private boolean delete(String name) {
        var object = sealed.remove(name);
        counted -= object == null ? 0 : object.counted();
        return object != null;
    }

    private void enter(ChunkedSnapshotObject object) {
        open.put(object.put(), object);
        counted += object.counted();
        countedOpen += object.counted();
    }

    private void remove(ChunkedSnapshotObject object) {
        open.remove(object.put());
        counted -= object.counted();
        countedOpen -= object.counted();
    }

    // ---- reading

    Outcome<byte[]> get(String name) {
        var object = sealed.get(name);
        return object == null ? StoreOutcomeFactory.missing(name) : part(object, 0, (int) object.size());
    }

    Outcome<byte[]> read(String name, long offset, int length) {
        var object = sealed.get(name);
        if (object == null) {
            return StoreOutcomeFactory.missing(name);
        }
        return offset > object.size() - length
                ? StoreOutcomeFactory.tooShort(name, object.size(), offset, length)
                : part(object, offset, length);
    }

    private static Outcome<byte[]> part(ChunkedSnapshotObject object, long offset, int length) {
        var bytes = new byte[length];
        long damage = object.read(offset, bytes);
        return damage < 0
                ? StoreOutcomeFactory.ok(bytes)
                : StoreOutcomeFactory.damaged(object.name(), damage, "a chunk has another checksum");
    }

    List<String> names() {
        return List.copyOf(sealed.navigableKeySet());
    }

    // ---- as a whole

    /** Puts other objects in the place of all that there are. */
    void restore(List<ChunkedSnapshotObject> otherSealed, List<ChunkedSnapshotObject> otherOpen, long otherFence) {
        fence = otherFence;
        sealed.clear();
        open.clear();
        counted = 0;
        countedOpen = 0;
        otherSealed.forEach(object -> {
            sealed.put(object.name(), object);
            counted += object.counted();
        });
        otherOpen.forEach(this::enter);
    }
}
