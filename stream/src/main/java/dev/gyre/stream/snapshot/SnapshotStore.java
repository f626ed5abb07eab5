package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.stream.async.Promises;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * Internal. An asynchronous store of named, immutable objects, as seen by one worker. The stores of a job's workers
 * share the same objects, on one machine or on many. All methods must be called on the worker's thread, and all
 * promises are completed on it, possibly before the method returns.
 *
 * <p>Names must match {@link dev.gyre.core.Storage#NAME_PATTERN}. Each attempt to write uses a new name, so an aborted
 * write is never in the way, and an object that a snapshot needs is never overwritten.
 *
 * <p>A request whose outcome is {@linkplain dev.gyre.core.Outcome.Failed failed} had no effect. One whose outcome is
 * {@linkplain dev.gyre.core.Outcome.Unknown unknown} may have had one; the caller then treats the object as not stored,
 * and does not reuse its name. A store that is full fails with {@link ErrorCode#TEMPORARILY_UNAVAILABLE}.
 *
 * @hidden
 */
@Internal
public interface SnapshotStore {
    /** The error code of a read whose bytes differ from those that were written. */
    ErrorCode DAMAGED = new ErrorCode(1410);

    /**
     * Stores an object atomically. When the promise succeeds, the object is durable and visible to all workers.
     *
     * @param content the bytes in order, which must not be modified until the promise is complete
     * @return a promise of the name and size; it fails with {@link ErrorCode#KEY_ALREADY_EXISTS} if the name is taken,
     *     except in a remote bucket
     * @throws IllegalArgumentException if the name is invalid
     */
    Promise<Stored> put(String name, List<ByteBuffer> content);

    /**
     * Begins to store an object piece by piece, so that a store need not hold all of it in memory. The default
     * implementation buffers the pieces and then calls {@link #put}.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    default Writing write(String name) {
        return new BufferedObjectWriter(this, Storage.checkName(name));
    }

    /**
     * An incremental write of one object, which must be ended with {@link #finish} or {@link #giveUp}.
     *
     * @hidden
     */
    @Internal
    interface Writing {
        /**
         * Appends bytes without blocking. To bound memory, the caller should limit the number of incomplete promises.
         *
         * @param bytes the next bytes, which must not be modified afterwards
         * @return a promise of their number, which completes when the store is ready for more. Only {@link #finish}
         *     reports whether they were stored.
         */
        Promise<Integer> write(ByteBuffer bytes);

        /** Completes the object, with the same result and guarantees as {@link SnapshotStore#put}. */
        Promise<Stored> finish();

        /** Aborts the write and discards its bytes. */
        void giveUp();
    }

    /**
     * Checks that an object, possibly stored by another worker, is visible to this one, before a snapshot that needs it
     * is committed. The default implementation always succeeds. A store should override it if its objects can be
     * deleted externally, or if it may differ between nodes.
     *
     * @return a promise of the name; it fails with an explanation if the object is missing
     */
    default Promise<String> find(String name) {
        return Promises.ok(name);
    }

    /**
     * Reads and verifies {@code length} bytes of an object, starting at {@code offset}.
     *
     * @return a promise of the bytes. It fails with {@link #DAMAGED} if they are corrupt, with
     *     {@link ErrorCode#KEY_DOES_NOT_EXIST} if there is no such object, and with
     *     {@link ErrorCode#PRECONDITION_FAILED} if the range extends beyond the object.
     * @throws IllegalArgumentException if {@code offset} or {@code length} is negative
     */
    Promise<byte[]> read(String name, long offset, int length);

    /**
     * Returns a promise of whether an object extends beyond {@code offset}. The default implementation reads that byte, and
     * fails like {@link #read}.
     */
    default Promise<Boolean> hasByteAt(String name, long offset) {
        return read(name, offset, 1)
                .then(read -> Promise.of(
                        read instanceof Outcome.Failed<byte[]>(var error)
                                        && error.code().equals(ErrorCode.PRECONDITION_FAILED)
                                ? new Outcome.Ok<>(false)
                                : read.map(bytes -> bytes.length > 0)));
    }

    /**
     * Stores a local file that never changes as a hard link, if this store can. The file must have been synced, and have
     * checksums of its own. The default implementation cannot.
     *
     * @return a promise of whether the object has been stored. If not, the caller has to {@link #write} it
     */
    default Promise<Boolean> putLink(String name, Path file) {
        return Promises.ok(false);
    }

    /**
     * Creates a hard link to the object of such a file, if this store can. The default implementation cannot.
     *
     * @return a promise of whether {@code file} has been created. If not, the caller has to {@link #read} the object
     */
    default Promise<Boolean> getLink(String name, Path file) {
        return Promises.ok(false);
    }

    /** Deletes an object. Deleting one that does not exist succeeds, so the call can be retried. */
    Promise<Deleted> delete(String name);

    /** Deletes an object of a snapshot that was aborted. The default implementation calls {@link #delete}. */
    default Promise<Deleted> deleteAborted(String name) {
        return delete(name);
    }

    /** Returns a promise of the names of all objects, in ascending order. */
    Promise<List<String>> list();

    /**
     * Returns whether all objects in the store belong to jobs of one name. Each may then look for objects that it has
     * left behind, and delete them. The default implementation returns false.
     */
    default boolean isOfOneJob() {
        return false;
    }

    /**
     * The result of storing an object.
     *
     * @param name the name of the object
     * @param size its size in bytes
     * @hidden
     */
    @Internal
    record Stored(String name, long size) {}

    /**
     * The result of deleting an object.
     *
     * @param name the name of the object
     * @hidden
     */
    @Internal
    record Deleted(String name) {}
}
