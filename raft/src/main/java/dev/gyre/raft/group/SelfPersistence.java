package dev.gyre.raft.group;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.apply.ApplyQueue;
import dev.gyre.raft.apply.StoredState;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.storage.SnapshotWriter;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The part of a group that serves a state machine that persists itself. It cuts the log with markers, and obtains a
 * checkpoint when the leader has no snapshot to send.
 *
 * <p>There is one checkpoint at a time. It is requested from the service, written to a file, offered to the core, and
 * deleted when the core no longer uses it. Markers do not wait for any of this.
 */
final class SelfPersistence {
    private static final Logger log = SafeLogger.of(SelfPersistence.class);

    private enum Stage {
        IDLE,
        REQUESTED,
        WRITING
    }

    private final StoredState stored;
    private final Runnable checkpointNeeded;
    private final ApplyQueue<?> applyQueue;
    private final LogWriter<?> logWriter;
    private final Runnable deleteOldSnapshots;
    private final LogCutter cutter = new LogCutter();
    private Stage stage = Stage.IDLE;

    /** The checkpoint whose file exists. */
    private Optional<Snapshot> offered = Optional.empty();

    /** @param deleteOldSnapshots deletes the snapshot files that are not in use */
    SelfPersistence(
            StoredState stored,
            Runnable checkpointNeeded,
            ApplyQueue<?> applyQueue,
            LogWriter<?> logWriter,
            Runnable deleteOldSnapshots) {
        this.stored = stored;
        this.checkpointNeeded = checkpointNeeded;
        this.applyQueue = applyQueue;
        this.logWriter = logWriter;
        this.deleteOldSnapshots = deleteOldSnapshots;
        // The stored index does not count as persisted: after a kill, it may be only in the page cache.
        applyQueue.resumeFrom(stored, cutter::requested);
    }

    /** Returns the state with which the node started. */
    StoredState stored() {
        return stored;
    }

    /** Records that the state machine has synced everything up to {@code index}. */
    void persisted(long index) {
        if (index > Math.max(applyQueue.appliedIndex(), stored.index())) {
            throw new IllegalArgumentException("entry " + index
                    + " cannot have been persisted: the last entry delivered to the service is "
                    + applyQueue.appliedIndex());
        }
        cutter.persisted(index);
    }

    /** Writes a marker if one is due, and returns whether it has done so. */
    boolean cutLog(RaftCore<?> core) {
        var marker = cutter.nextMarker(core, applyQueue.appliedIndex());
        marker.ifPresent(logWriter::mark);
        return marker.isPresent();
    }

    /** Checks that the log of a node that has just been elected, which has every committed entry, fits the state. */
    void elected(RaftCore<?> core) {
        stored.requireCommitted(core.lastIndex() - 1);
    }

    /** Returns whether {@link #tendCheckpoint} has nothing to wait for. */
    boolean isIdle() {
        return stage == Stage.IDLE && offered.isEmpty();
    }

    /** Deletes the checkpoint if the core has dropped it, and requests one if the core needs it. */
    void tendCheckpoint(RaftCore<?> core, boolean mayRequest) {
        if (offered.isPresent() && !core.snapshotsInUse().contains(offered.get())) {
            offered = Optional.empty();
            deleteOldSnapshots.run();
        }
        // After a restart, the entries that the state includes have to be skipped first.
        if (stage == Stage.IDLE
                && mayRequest
                && core.needsCheckpoint()
                && applyQueue.appliedIndex() >= stored.index()) {
            log.info("{}: a member needs entries that are gone; asking for a checkpoint", stored.label());
            stage = Stage.REQUESTED;
            applyQueue.addSignal(checkpointNeeded);
        }
    }

    /** Returns whether the next snapshot of the service is the answer to a request for a checkpoint. */
    boolean awaitsCheckpoint() {
        return stage == Stage.REQUESTED;
    }

    /** Writes the requested checkpoint, if it is still of use. The promise completes when the writer is done with. */
    Promise<Long> saveCheckpoint(RaftCore<?> core, long index, SnapshotWriter writer, Consumer<Snapshot> onSaved) {
        if (!core.needsCheckpoint() || index < core.snapshot().last().index()) {
            stage = Stage.IDLE;
            return Promise.of(new Outcome.Ok<>(index));
        }
        stage = Stage.WRITING;
        return logWriter.saveCheckpoint(core.snapshotAt(index), writer).then(outcome -> {
            stage = Stage.IDLE;
            if (outcome instanceof Outcome.Ok<Snapshot>(var checkpoint)) {
                offered = Optional.of(checkpoint);
                onSaved.accept(checkpoint);
            }
            return Promise.of(new Outcome.Ok<>(index));
        });
    }
}
