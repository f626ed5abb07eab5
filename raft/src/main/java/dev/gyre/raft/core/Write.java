package dev.gyre.raft.core;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;

/**
 * Internal: the changes of one step that the host must make durable. They apply in the order of the components, and
 * after all earlier writes.
 *
 * @param token the number of this write, starting at 1, which the host returns in {@link Input.Persisted}
 * @param hardState the new term and vote, if they have changed
 * @param chunk the next part of the snapshot that is being received. An offset of 0 starts a new snapshot
 * @param installed present if the received snapshot is complete. It atomically replaces the stored snapshot and the
 *     whole log
 * @param truncateFrom the index of the first entry to remove, or 0 to remove none
 * @param entries the entries to append
 * @param <E> the type of the replicated values
 * @hidden
 */
@Internal
public record Write<E>(
        long token,
        Optional<HardState> hardState,
        Optional<SnapshotChunk> chunk,
        Optional<Snapshot> installed,
        long truncateFrom,
        List<Entry<E>> entries) {}
