package dev.gyre.stream.checkpoint;

import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.snapshot.SnapshotStore.Deleted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes orphans: objects of past snapshots that no retained snapshot needs, which a crash or a failed deletion has
 * left behind. They can never be needed again, because an aborted snapshot is never resumed, and a new one refers only
 * to what its predecessor needs. The objects of other clusters are spared.
 */
final class OrphanSweeper {
    private static final Logger log = LoggerFactory.getLogger(OrphanSweeper.class);

    /** The time that the ordinary deletions get after the job has completed. It doubles with each failed sweep. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(2);

    private final SnapshotStore store;
    private @Nullable FinalSweep finalSweep;

    /** The sweep of a complete job. */
    private static final class FinalSweep {
        private final long generation;
        private long delayNanos = FIRST_DELAY.toNanos();
        private long waitingSinceNanos;

        /** False while an attempt is in progress, and after one has succeeded. */
        private boolean isWaiting = true;

        FinalSweep(long generation, long nowNanos) {
            this.generation = generation;
            this.waitingSinceNanos = nowNanos;
        }
    }

    OrphanSweeper(SnapshotStore store) {
        this.store = store;
    }

    /** Sweeps once after a commit. The sweep after the next commit makes up for a failure. */
    void committed(ControlState state, long snapshot) {
        if (store.isOfOneJob()) {
            sweep(state, snapshot, error -> log.debug("the sweep after snapshot {} has failed: {}", snapshot, error));
        }
    }

    /** Sweeps the store of a complete job, and repeats that until it succeeds, because no further commit follows. */
    void tick(ControlState state, long nowNanos) {
        if (state.phase() != JobPhase.COMPLETE || !store.isOfOneJob()) {
            return;
        }
        if (finalSweep == null || finalSweep.generation != state.generation()) {
            finalSweep = new FinalSweep(state.generation(), nowNanos);
        }
        var last = finalSweep;
        if (last.isWaiting && nowNanos - last.waitingSinceNanos >= last.delayNanos) {
            last.isWaiting = false;
            last.waitingSinceNanos = nowNanos;
            last.delayNanos *= 2;
            sweep(state, state.nextSnapshot(), error -> {
                log.warn(
                        "cannot delete the obsolete snapshots of the complete job, and will try again: {}",
                        error.text());
                last.isWaiting = true;
            });
        }
    }

    /** Deletes the orphans of the snapshots before {@code end}, and passes the first error to {@code onError}. */
    private void sweep(ControlState state, long end, Consumer<RpcError> onError) {
        var kept = new TreeSet<String>();
        state.committed().forEach(snapshot -> kept.addAll(snapshot.objects()));
        Outcomes.whenDone(
                store.list(),
                names -> {
                    var deletions = new ArrayList<Promise<Deleted>>();
                    for (var name : names) {
                        var snapshot = state.cluster().flatMap(cluster -> cluster.snapshotOf(name));
                        if (snapshot.isPresent() && snapshot.get() < end && !kept.contains(name)) {
                            log.info("deleting {}, which no snapshot refers to", name);
                            deletions.add(store.delete(name));
                        }
                    }
                    Promise.all(deletions)
                            .whenDone(all -> Outcomes.errors(all.orThrow()).stream()
                                    .findFirst()
                                    .ifPresent(onError));
                },
                onError);
    }
}
