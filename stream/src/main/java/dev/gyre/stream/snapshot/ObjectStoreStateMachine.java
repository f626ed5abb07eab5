package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * The state machine of the replicated snapshot store: the complete ("sealed") objects and the uploads in progress
 * ("open"). It changes only by applying log entries, and gives the same result for an entry on every replica.
 *
 * <p>A chunked upload reserves its space with {@code Begin}, and becomes visible with {@code Seal}. A small object is
 * stored by a single {@code Whole} entry. If the outcome of that entry is unknown, its proposer withdraws it with
 * {@code Drop}, but the two may be committed in either order. The <em>fence</em> closes this race: it is the index of
 * the last such withdrawal, and a {@code Whole} entry proposed with an older fence is rejected.
 */
final class ObjectStoreStateMachine {
    private final TreeMap<String, ChunkedSnapshotObject> sealed = new TreeMap<>();
    private final TreeMap<Long, ChunkedSnapshotObject> open = new TreeMap<>();
    private long counted;
    private long countedOpen;
    private long fence;

    /** Returns the complete objects, in order of name. */
    Collection<ChunkedSnapshotObject> sealed() {
        return Collections.unmodifiableCollection(sealed.values());
    }

    /** Returns the uploads in progress, in the order in which they began. */
    Collection<ChunkedSnapshotObject> open() {
        return Collections.unmodifiableCollection(open.values());
    }

    /** Returns the index of the last entry that withdrew a single-entry upload. */
    long fence() {
        return fence;
    }

    /** Returns the bytes that all objects and uploads are charged against the limit. */
    long counted() {
        return counted;
    }

    /**
     * Applies an entry.
     *
     * @return the index for {@code Begin}; the chunk number for {@code Chunk}; the size for {@code Seal} and
     *     {@code Whole}; 1 or 0 for {@code Delete} and {@code Drop}, depending on whether anything was removed; or a
     *     failure
     */
    Outcome<Long> apply(long index, SnapshotStoreLogEntry entry) {
        return switch (entry) {
            case SnapshotStoreLogEntry.Begin begin -> begin(index, begin);
            case SnapshotStoreLogEntry.Chunk(var ticket, var put, var number, var piece) -> add(put, number, piece);
            case SnapshotStoreLogEntry.Seal(var ticket, var put, var checksum) -> seal(put, checksum);
            case SnapshotStoreLogEntry.Whole whole -> store(whole);
            case SnapshotStoreLogEntry.Drop(var ticket, var put, var name) -> {
                fence = put < 0 ? index : fence;
                yield new Outcome.Ok<>(drop(put, name) ? 1L : 0L);
            }
            case SnapshotStoreLogEntry.Delete(var ticket, var name) -> new Outcome.Ok<>(delete(name) ? 1L : 0L);
        };
    }

    private Outcome<Long> begin(long index, SnapshotStoreLogEntry.Begin begin) {
        var object = new ChunkedSnapshotObject(begin.name(), index, begin.size(), begin.chunkBytes());
        return reserve(object, begin.maxBytes()).map(ok -> index);
    }

    private Outcome<Long> store(SnapshotStoreLogEntry.Whole whole) {
        if (whole.fence() < fence) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.ABORT,
                    "another upload was withdrawn at index " + fence + " before " + whole.name()
                            + " was applied; upload it again");
        }
        var piece = whole.piece();
        var object = new ChunkedSnapshotObject(whole.name(), whole.put(), piece.length(), Math.max(1, piece.length()));
        var reserved = reserve(object, whole.maxBytes());
        if (reserved instanceof Outcome.Ok) {
            if (piece.length() > 0) {
                object.add(0, piece);
            }
            publish(object);
        }
        return reserved;
    }

    /** Reserves space for an object if it fits and its name is free, and returns its size. */
    private Outcome<Long> reserve(ChunkedSnapshotObject object, long maxBytes) {
        if (sealed.containsKey(object.name())) {
            return Outcome.of(StoreOutcomeFactory.exists(object.name()));
        }
        if (object.counted() > maxBytes - counted) {
            return full(object.name(), object.counted(), maxBytes);
        }
        enter(object);
        return new Outcome.Ok<>(object.size());
    }

    private Outcome<Long> full(String name, long more, long maxBytes) {
        return StoreOutcomeFactory.failed(
                ErrorCode.TEMPORARILY_UNAVAILABLE,
                "replicated snapshots take " + counted + " bytes, " + countedOpen
                        + " of them in unfinished uploads, and the " + more + " bytes of " + name
                        + " would exceed the limit of " + maxBytes
                        + "; raise maxBytes of ReplicatedSnapshots.Settings to 2 to"
                        + " 3 times the size of the state, or keep"
                        + " snapshots in a folder that all nodes share (JobSettings.withSnapshots)");
    }

    private Outcome<Long> add(long put, int number, SnapshotStoreLogEntry.Piece piece) {
        var object = open.get(put);
        if (object == null) {
            return aborted(put);
        }
        return object.add(number, piece)
                ? new Outcome.Ok<>((long) number)
                : StoreOutcomeFactory.failed(
                        ErrorCode.PRECONDITION_FAILED,
                        "chunk " + number + " of " + piece.length() + " bytes does not belong to " + object.name());
    }

    private static Outcome<Long> aborted(long put) {
        return StoreOutcomeFactory.failed(
                ErrorCode.ABORT, "upload " + put + " was aborted because it made no progress; retry under a new name");
    }

    private Outcome<Long> seal(long put, int checksum) {
        var object = open.get(put);
        if (object == null) {
            return aborted(put);
        }
        if (!object.isSealedBy(checksum)) {
            remove(object);
            return StoreOutcomeFactory.failed(
                    SnapshotStore.DAMAGED,
                    object.name() + " has " + object.present()
                            + " chunks, which do not match the checksum of its upload");
        }
        if (sealed.containsKey(object.name())) {
            remove(object);
            return Outcome.of(StoreOutcomeFactory.exists(object.name()));
        }
        publish(object);
        return new Outcome.Ok<>(object.size());
    }

    /** Makes a complete upload visible. */
    private void publish(ChunkedSnapshotObject object) {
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
        var existing = sealed.get(name);
        return existing != null && existing.put() == put && delete(name);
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

    Outcome<byte[]> read(String name, long offset, int length) {
        var object = sealed.get(name);
        if (object == null) {
            return Outcome.of(StoreOutcomeFactory.missing(name));
        }
        if (offset > object.size() - length) {
            return StoreOutcomeFactory.tooShort(name, object.size(), offset, length);
        }
        var bytes = new byte[length];
        long damage = object.read(offset, bytes);
        return damage < 0
                ? new Outcome.Ok<>(bytes)
                : Outcome.of(StoreOutcomeFactory.damaged(name, damage, "checksum mismatch in a chunk"));
    }

    List<String> names() {
        return List.copyOf(sealed.navigableKeySet());
    }

    // ---- restoring

    /** Replaces all objects and uploads. */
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
