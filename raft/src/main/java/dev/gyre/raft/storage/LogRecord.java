package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Snapshot;

/**
 * One change to a log, as a {@link RaftLogReader} finds it in a batch.
 *
 * @param <E> the type of the entries' values
 * @hidden
 */
@Internal
public sealed interface LogRecord<E> {
    /**
     * The first record of each segment, which repeats the state of the log so that earlier segments can be deleted.
     *
     * @param hardState the term and vote before this segment
     * @param snapshot the latest snapshot before this segment
     * @param lastIndex the index of the last entry before this segment, or of the snapshot if no entry follows it
     * @hidden
     */
    @Internal
    record Start<E>(dev.gyre.raft.core.HardState hardState, Snapshot snapshot, long lastIndex)
            implements LogRecord<E> {}

    /**
     * A change of the term or the vote.
     *
     * @param state the new term and vote
     * @hidden
     */
    @Internal
    record HardState<E>(dev.gyre.raft.core.HardState state) implements LogRecord<E> {}

    /**
     * The removal of entries from the end of the log.
     *
     * @param fromIndex the index of the first entry that is removed
     * @hidden
     */
    @Internal
    record Truncated<E>(long fromIndex) implements LogRecord<E> {}

    /**
     * The addition of an entry at the end of the log.
     *
     * @param entry the new entry
     * @hidden
     */
    @Internal
    record Appended<E>(Entry<E> entry) implements LogRecord<E> {}

    /**
     * A snapshot that the node has taken itself. It does not change the entries.
     *
     * @param snapshot the new latest snapshot
     * @hidden
     */
    @Internal
    record SnapshotKept<E>(Snapshot snapshot) implements LogRecord<E> {}

    /**
     * A snapshot that replaces all entries, normally one that was received from the leader.
     *
     * @param snapshot the new latest snapshot
     * @hidden
     */
    @Internal
    record SnapshotInstalled<E>(Snapshot snapshot) implements LogRecord<E> {}
}
