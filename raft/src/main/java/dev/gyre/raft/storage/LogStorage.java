package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.raft.core.EntryArchive;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.SnapshotChunk;
import dev.gyre.raft.core.Write;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Internal: the storage for the term, vote, entries and snapshots of one replica. Writes are buffered, and become
 * durable with the next {@link #sync}. All methods must be called on the node's thread.
 *
 * @param <E> the type of the entries' values
 * @hidden
 */
@Internal
public interface LogStorage<E> {
    /**
     * Returns a promise of the state that was found when the log was opened. It completes when that state is durable
     * and the log may be used, and never fails.
     */
    Promise<PersistedState<E>> recovered();

    /**
     * Returns where the log ended before damage removed entries, or {@link Position#START} if none are missing. The
     * node may have acknowledged all entries up to there; see {@link dev.gyre.raft.core.RaftCore#lacksUpTo(Position)}.
     */
    default Position lacksUpTo() {
        return Position.START;
    }

    /** Returns whether it is certain that no configuration entry is among the missing entries. */
    default boolean knowsMembers() {
        return false;
    }

    /**
     * Returns a description, with file and offset, of each damage that was found when the log was opened. This includes
     * damage to data that is not needed.
     */
    default List<String> damages() {
        return List.of();
    }

    /** Returns the identity that was found or written last. */
    default GroupIdentity identity() {
        return GroupIdentity.NONE;
    }

    /** Writes the group's identity, which is durable with the next {@link #sync}. A log in memory ignores it. */
    default void identify(GroupIdentity identity) {}

    /** Returns the roster that was written last. */
    default Roster roster() {
        return Roster.NONE;
    }

    /** Writes a roster, which is durable with the next {@link #sync}. A log in memory ignores it. */
    default void writeRoster(Roster roster) {}

    /**
     * Verifies the next closed segment or the latest snapshot, in the background if the host has threads. Successive
     * calls cycle through the files. Do not call it again before the promise has completed.
     *
     * @return a promise of the number of bytes read, which is 0 if there is no such file. It never fails;
     *     {@link #damagesNow} reports damage
     */
    default Promise<Long> inspect() {
        return Promise.of(new Outcome.Ok<>(0L));
    }

    /**
     * Returns the damage that {@link #inspect} has found in files that are still in use. A new snapshot makes these
     * files obsolete.
     */
    default List<String> damagesNow() {
        return List.of();
    }

    /** Signals that the group is idle, so that the log can do deferred work, such as syncing its pledge file. */
    default void rest() {}

    /**
     * Sets whether the disk is nearly full. The log then keeps no spare files, and starts a segment with each snapshot.
     *
     * @param freeBytes the free space, which limits the size of the journal
     */
    default void saveSpace(boolean isScarce, long freeBytes) {}

    /**
     * Buffers a write, which is durable with the next {@link #sync}. The chunks of a snapshot count only once it is
     * installed, and are discarded if the node restarts before that.
     *
     * @throws IllegalArgumentException if the write does not follow the previous ones, or is too large. The log is then
     *     unusable
     */
    void write(Write<E> write);

    /**
     * Stores a snapshot that this node has taken, which is durable with the next {@link #sync}. A snapshot that is not
     * newer than the latest one is ignored.
     *
     * @throws IllegalArgumentException if the content does not match the snapshot's size and checksum, or the snapshot
     *     is beyond the end of the log. The log is then unusable
     */
    void keep(Snapshot snapshot, byte[] content);

    /**
     * Writes and stores a snapshot that this node is taking, in the background if the host has threads.
     *
     * @param described the description of the snapshot, without its size and checksum
     * @return a promise of the complete description. The snapshot is durable with the next {@link #sync} after that.
     *     The promise fails only if the disk has no room, which leaves the log as it was. An exception of the writer is
     *     thrown on the node's thread instead
     */
    default Promise<Snapshot> keep(Snapshot described, SnapshotWriter content) {
        var bytes = EncodedSnapshot.of(described, content);
        var snapshot = described.withContent(bytes.length, SnapshotChunk.checksum(bytes));
        keep(snapshot, bytes);
        return Promise.of(new Outcome.Ok<>(snapshot));
    }

    /**
     * Stores a {@linkplain Snapshot#isMarker marker}, which is durable with the next {@link #sync}. It is ignored unless
     * it supersedes the latest snapshot.
     */
    default void mark(Snapshot marker) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot store markers");
    }

    /**
     * Writes a snapshot only so that it can be {@linkplain #read read}, in the background if the host has threads. It
     * does not become the latest snapshot, and lasts until {@link #deleteSnapshotsBut} omits it or the node restarts.
     *
     * @param described the description of the snapshot, without its size and checksum
     * @return a promise of the complete description, which fails only if the disk has no room
     */
    default Promise<Snapshot> keepCheckpoint(Snapshot described, SnapshotWriter content) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot store checkpoints");
    }

    /** Returns the archive for compacted entries, if this storage has a disk for one. */
    default Optional<EntryArchive<E>> archive() {
        return Optional.empty();
    }

    /**
     * Reads a durable snapshot, in the background if the host has threads.
     *
     * @return a promise of the reader's result. It never fails: an exception of the reader is thrown on the node's
     *     thread instead
     * @throws IllegalArgumentException if the snapshot is not stored
     */
    default <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader) {
        var bytes = ByteBuffer.allocate(Math.toIntExact(snapshot.sizeBytes()));
        read(snapshot, 0, bytes);
        try {
            return Promise.of(new Outcome.Ok<>(reader.read(new ByteArrayInputStream(bytes.array()))));
        } catch (IOException e) {
            throw new InvariantViolation("reading the snapshot " + snapshot.last() + " failed: " + e, e);
        }
    }

    /**
     * Reads part of a durable snapshot into a buffer.
     *
     * @return the number of bytes read, which is 0 at the end
     * @throws IllegalArgumentException if the snapshot is not stored
     */
    int read(Snapshot snapshot, long offset, ByteBuffer into);

    /** Deletes all snapshots except the latest one and those in {@code inUse}. */
    void deleteSnapshotsBut(Collection<Snapshot> inUse);

    /**
     * Makes all earlier writes durable. Calls that are made while an fsync is in flight share the next one.
     *
     * @return a promise of the token of the last durable write, or of 0 if there was none. It never fails: a failed
     *     fsync throws a {@link dev.gyre.core.StorageException} on the node's thread instead, and makes the log
     *     unusable
     */
    Promise<Long> sync();

    /** Makes all writes durable, and closes the files. The log cannot be used afterwards. */
    Promise<Storage.Synced> close();
}
