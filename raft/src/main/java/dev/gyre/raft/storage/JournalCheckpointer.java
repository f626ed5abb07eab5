package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Releases the oldest volumes of the journal, after syncing the files that depend on them. It syncs one file at a time,
 * so that at most one of its fsyncs delays an fsync that a group waits for. If a checkpoint is slow, the next one
 * releases more volumes.
 */
final class JournalCheckpointer {
    private final JournalVolumes volumes;
    private final Map<String, WriteBack> deferred;
    private final Supplier<Promise<Storage.Synced>> barrier;
    private final Runnable startTurn;
    private final ArrayDeque<WriteBack> unsyncedFiles = new ArrayDeque<>();
    private List<JournalVolume> releasing = List.of();

    /** True while an fsync is in flight, and for good after one has failed. The volumes are then kept for recovery. */
    private boolean isWaiting;

    private @Nullable Outcome<Storage.Synced> failure;

    /** The last frame that has to be released regardless of how much is retained, and the promise that it has been. */
    private long requestedSequence;

    private @Nullable Promise<Storage.Synced> requested;

    /**
     * Creates the checkpointer of a journal.
     *
     * @param deferred a live view of the journaled files by name
     * @param barrier syncs the folder and the journal. Later frames may record the deletions that made writes in the
     *     released volumes obsolete
     */
    JournalCheckpointer(
            JournalVolumes volumes,
            Map<String, WriteBack> deferred,
            Supplier<Promise<Storage.Synced>> barrier,
            Runnable startTurn) {
        this.volumes = volumes;
        this.deferred = deferred;
        this.barrier = barrier;
        this.startTurn = startTurn;
    }

    /** Releases all volumes up to the frame {@code sequence}, which must be full. One request may be open at a time. */
    Promise<Storage.Synced> releaseUpTo(long sequence) {
        if (failure != null) {
            return Promise.of(failure);
        }
        var promise = new Promise<Storage.Synced>();
        requested = promise;
        requestedSequence = sequence;
        startTurn.run();
        return promise;
    }

    private void answerRequest(Outcome<Storage.Synced> outcome) {
        var promise = requested;
        if (promise != null) {
            requested = null;
            promise.complete(outcome);
        }
    }

    /** Continues the checkpoint, or starts one if the full volumes exceed {@code retainedBytes}. */
    void advance(long retainedBytes) {
        if (isWaiting || (releasing.isEmpty() && !begin(retainedBytes))) {
            return;
        }
        var next = unsyncedFiles.poll();
        while (next != null && !next.equals(deferred.get(next.name()))) {
            next = unsyncedFiles.poll(); // it was deleted meanwhile
        }
        if (next != null) {
            await(next.checkpoint(), () -> {});
        } else {
            await(barrier.get(), () -> {
                volumes.release(releasing);
                releasing = List.of();
            });
        }
    }

    private boolean begin(long retainedBytes) {
        releasing = volumes.takeBeyond(retainedBytes, requestedSequence);
        if (releasing.isEmpty()) {
            if (requested != null) {
                answerRequest(new Outcome.Ok<>(new Storage.Synced()));
            }
            return false;
        }
        long last = releasing.getLast().lastSequence();
        deferred.values().stream().filter(file -> file.needs(last)).forEach(unsyncedFiles::add);
        return true;
    }

    private void await(Promise<Storage.Synced> sync, Runnable then) {
        isWaiting = true;
        sync.whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                then.run();
                isWaiting = false;
                startTurn.run();
            } else {
                failure = outcome;
                answerRequest(outcome);
            }
        });
    }
}
