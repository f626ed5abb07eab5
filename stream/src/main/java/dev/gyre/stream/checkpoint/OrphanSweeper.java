package dev.gyre.stream.checkpoint;

import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.snapshot.SnapshotStore.Deleted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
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

    /** Without a limit, the orphans would outlast an outage of the store by as long again. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(30);

    /** The time after which an unfinished sweep of a complete job is reported. It doubles with each report. */
    private static final Duration FIRST_REPORT = Duration.ofMinutes(1);

    private static final String ADVICE =
            "Check that this node can reach the snapshot store. The job's output is not affected";

    private final SnapshotStore store;
    private @Nullable FinalSweep finalSweep;

    /**
     * The sweep of a complete job. An attempt that hangs is reported but not repeated, because a folder serves its requests
     * on one thread, where the next attempt would only wait behind it.
     */
    private static final class FinalSweep {
        private final long generation;
        private final Supplier<Promise<?>> sweep;
        private long delayNanos = FIRST_DELAY.toNanos();
        private long reportAfterNanos;

        /** The start of the latest attempt, or the completion of the job before the first. */
        private long startNanos;

        /** The latest attempt, unless it has failed. */
        private @Nullable Promise<?> attempt;

        FinalSweep(long generation, Supplier<Promise<?>> sweep, long nowNanos) {
            this.generation = generation;
            this.sweep = sweep;
            this.startNanos = nowNanos;
        }

        void tick(long nowNanos) {
            long elapsedNanos = nowNanos - startNanos;
            if (attempt == null) {
                if (elapsedNanos >= delayNanos) {
                    begin(nowNanos);
                }
            } else if (!attempt.isDone() && elapsedNanos >= reportAfterNanos) {
                reportAfterNanos = 2 * elapsedNanos;
                log.warn(
                        "the deletion of the complete job's obsolete snapshots has not finished after {} s. {}",
                        Duration.ofNanos(elapsedNanos).toSeconds(),
                        ADVICE);
            }
        }

        private void begin(long nowNanos) {
            startNanos = nowNanos;
            delayNanos = Math.min(2 * delayNanos, MAX_DELAY.toNanos());
            reportAfterNanos = FIRST_REPORT.toNanos();
            attempt = sweep.get();
            attempt.whenDone(outcome -> Outcomes.error(outcome).ifPresent(this::failed));
        }

        private void failed(RpcError error) {
            attempt = null;
            log.warn(
                    "cannot delete the obsolete snapshots of the complete job, and will try again: {}. {}",
                    error.text(),
                    ADVICE);
        }
    }

    OrphanSweeper(SnapshotStore store) {
        this.store = store;
    }

    /** Sweeps once after a commit. The sweep after the next commit makes up for a failure. */
    void committed(ControlState state, long snapshot) {
        if (store.isOfOneJob()) {
            sweep(state, snapshot).whenDone(outcome -> log.debug("sweep after snapshot {}: {}", snapshot, outcome));
        }
    }

    /** Sweeps the store of a complete job, and repeats that until it succeeds, because no further commit follows. */
    void tick(ControlState state, long nowNanos) {
        if (state.phase() != JobPhase.COMPLETE || !store.isOfOneJob()) {
            return;
        }
        if (finalSweep == null || finalSweep.generation != state.generation()) {
            finalSweep = new FinalSweep(state.generation(), () -> sweep(state, state.nextSnapshot()), nowNanos);
        }
        finalSweep.tick(nowNanos);
    }

    /** Deletes the orphans of the snapshots before {@code end}. */
    private Promise<List<Deleted>> sweep(ControlState state, long end) {
        var kept = new TreeSet<String>();
        state.committed().forEach(snapshot -> kept.addAll(snapshot.objects()));
        return Promises.after(store.list(), names -> {
            var deletions = new ArrayList<Promise<Deleted>>();
            for (var name : names) {
                var snapshot = state.cluster().flatMap(cluster -> cluster.snapshotOf(name));
                if (snapshot.isPresent() && snapshot.get() < end && !kept.contains(name)) {
                    log.info("deleting {}, which no snapshot refers to", name);
                    deletions.add(store.delete(name));
                }
            }
            return Promises.all(deletions);
        });
    }
}
