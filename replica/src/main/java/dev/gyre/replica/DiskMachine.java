package dev.gyre.replica;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A state machine that stores its own state, for example in SQLite or RocksDB. The state can be far larger than the
 * heap, a restart does not read it, and it is copied only for a member that has fallen behind the log.
 *
 * <p>The machine works in one long transaction. {@link #apply} changes the state, and about once a second
 * {@link #commit} makes the changes durable, together with a {@link Position} in the log. After a crash, the machine
 * must come back exactly as it was at a commit; the replica then applies the entries that follow that position.
 *
 * <p>The methods are called in batches on background threads, one call at a time, and may block. An exception from
 * {@code apply} is {@linkplain Machine#apply handled as for any machine}: to roll back, the replica closes this machine
 * and opens a new one. The same follows an exception from {@link #commit} or {@link #restore}, and the replica stops
 * only if that repeats while the others are healthy. An exception from any other method fails only the backup, checkpoint,
 * hash or measurement that needed it. If a call takes more than ten seconds, the replica reports that and gives up its
 * leadership.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @see ReplicaSpec#onDisk
 */
public interface DiskMachine<C, R> extends Machine<C, R>, Closeable {
    /**
     * A position in the log, which the machine stores with its state.
     *
     * @param index the index of the last entry that the state includes
     * @param metadata the sessions, timers and recent events at that entry, in a form that only the replica reads. If
     *     they take more than a few KiB, it refers to a file in the node's data folder.
     */
    @SuppressWarnings("ArrayRecordComponent") // The machine takes over the array, and positions are not compared.
    record Position(long index, byte[] metadata) {}

    /** An unchanging view of the state, which is written on another thread while the machine continues to work. */
    interface Checkpoint extends Closeable {
        /** Writes the state in the form that {@link DiskMachine#restore} reads. The stream need not be closed. */
        void write(OutputStream out) throws IOException;
    }

    /** Returns the position of the last commit, or an empty result for a new machine. It is called once, at the start. */
    Optional<Position> lastCommit() throws IOException;

    /**
     * Makes all changes since the last commit durable, atomically with {@code position}.
     *
     * <p>The first call may repeat the index of {@link #lastCommit}. It must sync even then, because a process that
     * was killed during that commit may have left it only in the page cache.
     */
    void commit(Position position) throws IOException;

    /**
     * Returns a view of the state as of the commit that directly precedes this call. No command is applied during the
     * call, so leave the copying to {@link Checkpoint#write}.
     */
    Checkpoint checkpoint() throws IOException;

    /**
     * Replaces the whole state with a checkpoint of another member, or of a backup. A commit follows directly. If the process crashes
     * before that commit, the machine must come back either as it was at its last commit, or empty and without one.
     *
     * <p>To reject a backup, throw before discarding the old state. The restore then fails, and the group continues.
     */
    void restore(InputStream in) throws IOException;

    /**
     * Returns a hash of the state that is equal at all replicas that have applied the same commands, or an empty result
     * if replicas are not to be compared, which is the default. No command is applied during the call, so a large state
     * should maintain its hash incrementally.
     */
    default OptionalLong hash() throws IOException {
        return OptionalLong.empty();
    }

    /**
     * Returns the size of the state for its {@linkplain ReplicaSpec#withQuota quota}. It is called after each commit. By
     * default the size is that of the files in the machine's folder, so override this if deleting data does not shrink
     * them.
     *
     * @since 0.3.0
     */
    default OptionalLong sizeBytes() throws IOException {
        return OptionalLong.empty();
    }

    /** Releases the machine's resources, and discards the changes since the last commit. */
    @Override
    void close() throws IOException;
}
