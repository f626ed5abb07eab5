package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Releases the oldest volumes of the journal, once the files that need them are durable by themselves. One file is synced a turn, so that no more than one such sync is before those that a group waits for. If
 * that takes long, more volumes go in the next round.
 */
final class JournalCheckpointer {
    private final JournalFileRotation volumes;
    private final Map<String, JournalToFileWriteBack> deferred;
    private final Supplier<Promise<Storage.Synced>> barrier;
    private final Runnable startTurn;
    private final ArrayDeque<JournalToFileWriteBack> behind = new ArrayDeque<>();
    private List<JournalFile> leaving = List.of();

    /** A sync is under way, or has failed: then the journal stays, and a start puts back what it has. */
    private boolean isWaiting;

    /**
     * @param deferred the journal's files as they are at any time, by name
     * @param barrier makes durable the names in the folder, and the journal: its later frames have what made writes of these volumes useless
     */
    JournalCheckpointer(
            JournalFileRotation volumes,
            Map<String, JournalToFileWriteBack> deferred,
            Supplier<Promise<Storage.Synced>> barrier,
            Runnable startTurn) {
        this.volumes = volumes;
        this.deferred = deferred;
        this.barrier = barrier;
        this.startTurn = startTurn;
    }

    /** Takes the next step, if the full volumes have more than so many bytes. */
    void advance(long retainedBytes) {
        if (isWaiting || (leaving.isEmpty() && !begin(retainedBytes))) {
            return;
        }
        var next = behind.poll();
        while (next != null && !next.equals(deferred.get(next.name()))) {
            next = behind.poll(); // it was deleted meanwhile
        }
        if (next != null) {
            await(next.checkpoint(), () -> {});
        } else {
            await(barrier.get(), () -> {
                volumes.release(leaving);
                leaving = List.of();
            });
        }
    }

    private boolean begin(long retainedBytes) {
        leaving = volumes.takeBeyond(retainedBytes);
        if (leaving.isEmpty()) {
            return false;
        }
        long last = leaving.getLast().lastSequence();
        deferred.values().stream().filter(file -> file.needs(last)).forEach(behind::add);
        return true;
    }

    private void await(Promise<Storage.Synced> sync, Runnable then) {
        isWaiting = true;
        sync.whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                then.run();
                isWaiting = false;
                startTurn.run();
            }
        });
    }
}
