package dev.gyre.raft.storage;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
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

/**
 * Where a Raft node keeps what must outlast it: what is written counts from the next {@link #sync} on. For the node's thread only.
 *
 * @param <E> the values of the entries
 */
public interface LogStorage<E> {
    /** What there was when it was opened, once that is durable and the log may be used. Never fails. */
    Promise<PersistedState<E>> recovered();

    /**
     * Where the log ended before its end was damaged or lost, as long as that is missing; {@link Position#START} if nothing is. Others may have been
     * promised all up to there: see {@link dev.gyre.raft.core.RaftCore#lacksUpTo}.
     */
    default Position lacksUpTo() {
        return Position.START;
    }

    /** Whether it is sure that no change of the members is among what is missing. */
    default boolean knowsMembers() {
        return false;
    }

    /** What was found to be damaged or missing when the log was opened, needed or not: each with its file and offset. */
    default List<String> damages() {
        return List.of();
    }

    /** Which group the log is of, as it was when it was opened. */
    default GroupIdentity identity() {
        return GroupIdentity.NONE;
    }

    /** Writes down which group the log is of, up to the next {@link #sync}. A log that cannot tell groups apart does nothing. */
    default void identify(GroupIdentity identity) {}

    /** Returns the roster that was written last. */
    default Roster roster() {
        return Roster.NONE;
    }

    /** Writes a roster, which is durable with the next {@link #sync}. A log in memory ignores it. */
    default void writeRoster(Roster roster) {}

    /**
     * Reads one of the files through that are not written any more, beside the node's thread where there is another one. Each call takes the next one, round and round; none before the last is done.
     *
     * @return how many bytes were read; 0 if there is no such file. Never fails: what is damaged is in {@link #damagesNow}
     */
    default Promise<Long> inspect() {
        return Promise.of(new Outcome.Ok<>(0L));
    }

    /** What {@link #inspect} has found to be damaged, and is still needed. A snapshot that is taken now covers it. */
    default List<String> damagesNow() {
        return List.of();
    }

    /** The log comes to rest, as far as its node can tell: what may be done later is done now. */
    default void rest() {}

    /**
     * Carries out a write, up to the next {@link #sync}. The parts of a snapshot are durable when the snapshot is installed, and forgotten when the
     * node restarts before that.
     *
     * @throws IllegalArgumentException when it does not follow on what was written before, or is too large; the log has then ended
     */
    void write(Write<E> write);

    /**
     * Keeps a snapshot that this node has made; durable with the next {@link #sync}. One that is not newer than the latest is ignored.
     *
     * @throws IllegalArgumentException when the content is not that of the snapshot, or the log does not reach it; the log has then ended
     */
    void keep(Snapshot snapshot, byte[] content);

    /**
     * Keeps a snapshot that this node makes, and whose content is yet to be written: beside the node's thread, where there is another one.
     *
     * @param described all but its content
     * @return the snapshot with its content, once that is written; durable with the next {@link #sync}. Never fails: what the writer throws is thrown
     *     where it would be completed, on the node's thread
     */
    default Promise<Snapshot> keep(Snapshot described, SnapshotWriter content) {
        byte[] bytes;
        try {
            bytes = PreSerializedSnapshotState.of(content);
        } catch (IOException e) {
            throw new InvariantViolation("writing the snapshot " + described.last() + " failed: " + e, e);
        }
        var snapshot = described.withContent(bytes.length, SnapshotChunk.checksum(bytes));
        keep(snapshot, bytes);
        return Promise.of(new Outcome.Ok<>(snapshot));
    }

    /**
     * Makes a state of the content of a snapshot that is durable: beside the node's thread, where there is another one.
     *
     * @return what the reader made of it. Never fails: what it throws is thrown where it would be completed, on the node's thread
     * @throws IllegalArgumentException when it is not there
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
     * Reads from the content of a snapshot that is durable.
     *
     * @return how many bytes; 0 at the end
     * @throws IllegalArgumentException when it is not there
     */
    int read(Snapshot snapshot, long offset, ByteBuffer into);

    /** Deletes the contents of all snapshots but the latest and those in use. */
    void deleteSnapshotsBut(Collection<Snapshot> inUse);

    /**
     * Makes durable all that was written before. While a sync is under way, the next ones wait and are one.
     *
     * @return the token of the last write that is durable, once this one's are; 0 if there was none. Never fails: a failed sync ends the log by a
     *     {@link dev.gyre.core.StorageException} that is thrown where the sync completes
     */
    Promise<Long> sync();

    /** Makes all durable, and lets go of it. The log has ended then. */
    Promise<Storage.Synced> close();
}
