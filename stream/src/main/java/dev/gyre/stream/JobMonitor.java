package dev.gyre.stream;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.worker.JobSettings;
import dev.gyre.stream.worker.OperatorNotices;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How a job of this process goes: its nodes tell, and whoever has started it waits. For any thread. */
final class JobMonitor {
    private final String job;
    private final CountDownLatch registered;
    private final RestoredTypesCheck trial = new RestoredTypesCheck();
    private volatile boolean isOnTrial;
    private volatile CountDownLatch stopped = new CountDownLatch(1);
    private volatile CountDownLatch completed = new CountDownLatch(1);
    private volatile boolean wasComplete;
    /** Whether the job was closed before it had stopped, or before it was complete. */
    private volatile boolean isStopCut;

    private volatile boolean isCompletionCut;
    private volatile @Nullable RuntimeException failure;
    private volatile Optional<RuntimeException> snapshotFailure = Optional.empty();
    private volatile @Nullable JobException end;
    /** What the operators of each worker have told last. */
    private final ConcurrentSkipListMap<Integer, List<OperatorNotices.Told>> notices = new ConcurrentSkipListMap<>();

    /**
     * A job that begins.
     *
     * @param job its name
     * @param workers how many there may be
     * @param mayGoOn whether there may be something to go on from
     */
    JobMonitor(String job, int workers, boolean mayGoOn) {
        this.job = job;
        this.registered = new CountDownLatch(workers);
        this.isOnTrial = mayGoOn;
    }

    /** Asks each source what there is to read, before anything is begun: a folder that is not there is told to who starts the job. */
    static void checkSources(Job job) {
        for (var stage : job.plan().stages()) {
            if (stage.root().part() instanceof Vertex.Part.Reads(var source)) {
                try {
                    Objects.requireNonNull(source.partitions(), "partitions() gives null, and no list");
                } catch (Exception e) {
                    var name = stage.root().name();
                    throw new JobException(
                            job.name(), new PermanentFailure(name, "cannot be read: " + e.getMessage(), e));
                }
            }
        }
    }

    /** What a node is to tell: of all workers what concerns them, and how the job stands from the node that decides. Others hear of that later. */
    JobSettings.Watcher watcher(boolean decides) {
        return new Watching(decides);
    }

    private final class Watching implements JobSettings.Watcher {
        private final boolean decides;

        Watching(boolean decides) {
            this.decides = decides;
        }

        @Override
        public void began(JobPhase phase) {
            if (decides) {
                wasComplete = phase == JobPhase.COMPLETE;
                if (phase == JobPhase.SUSPENDED) {
                    trial.end();
                    stopped.countDown();
                }
            }
        }

        @Override
        public void snapshotTrouble(Optional<String> why) {
            if (decides) {
                snapshotFailure = why.map(IllegalStateException::new);
            }
        }

        @Override
        public Collection<List<OperatorNotices.Told>> noticed(int worker, List<OperatorNotices.Told> told) {
            notices.put(worker, told);
            return notices.values();
        }

        @Override
        public void registered() {
            registered.countDown();
        }

        @Override
        public void stopped(boolean isComplete) {
            if (decides) {
                if (isComplete) {
                    completed.countDown();
                }
                stopped.countDown();
            }
        }

        @Override
        public void resumed() {
            if (decides) {
                if (stopped.getCount() == 0) {
                    stopped = new CountDownLatch(1);
                }
                if (completed.getCount() == 0) {
                    completed = new CountDownLatch(1); // whoever waits through a suspension waits for the same
                }
            }
        }

        @Override
        public void decided(long term, Decision decision) {
            if (decides && isOnTrial) {
                trial.follow(decision);
            }
        }

        @Override
        public void turned(long generation, int worker, boolean isStateOnTrial, boolean isBusy) {
            if (isOnTrial) {
                trial.turned(generation, worker, isStateOnTrial, isBusy, now());
            }
        }

        @Override
        public void failed(RuntimeException why) {
            PermanentFailure.in(why).ifPresentOrElse(JobMonitor.this::end, () -> failure = why);
        }
    }

    /** The job is not begun again. */
    private void end(PermanentFailure why) {
        var last = new JobException(job, why);
        failure = last;
        end = last;
        trial.end();
        stopped.countDown();
        completed.countDown();
    }

    /** The job is closed: who waits for it would wait for ever. */
    void close() {
        isStopCut |= stopped.getCount() > 0;
        isCompletionCut |= completed.getCount() > 0;
        stopped.countDown();
        completed.countDown();
    }

    private void throwIf(boolean isCut) {
        throwEnd();
        if (isCut) {
            throw new IllegalStateException("job \"" + job + "\" was closed before its end, while it was waited for");
        }
    }

    /** Waits until all workers that there may be are known; says whether they are, after this time at most. */
    boolean awaitWorkers(Duration timeout) throws InterruptedException {
        return registered.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Whether the job was at its end when it was started. */
    boolean wasComplete() {
        return wasComplete;
    }

    /** Waits until the job has shown that it can go on from where an earlier life has left it, see {@link RestoredTypesCheck}. */
    void awaitTrial() throws InterruptedException {
        if (isOnTrial) {
            trial.await();
            isOnTrial = false;
        }
        throwEnd();
    }

    /** Waits until the job is at its end, or is suspended. */
    void awaitStop() throws InterruptedException {
        stopped.await();
        throwIf(isStopCut);
    }

    /** As {@link #awaitStop()}, for this time at most; says whether it is. */
    boolean awaitStop(Duration timeout) throws InterruptedException {
        boolean isStopped = stopped.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        throwEnd();
        return isStopped && !isStopCut;
    }

    /** Waits until the job is at its end, through suspensions. */
    void awaitCompletion() throws InterruptedException {
        completed.await();
        throwIf(isCompletionCut);
    }

    /** As {@link #awaitCompletion()}, for this time at most; says whether it is. */
    boolean awaitCompletion(Duration timeout) throws InterruptedException {
        boolean isComplete = completed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        throwEnd();
        return isComplete && !isCompletionCut;
    }

    private void throwEnd() {
        var last = end;
        if (last != null) {
            throw new JobException(last);
        }
    }

    /** Why the job has ended; or why no snapshot works, as long as none does; or what a worker has thrown last. */
    Optional<RuntimeException> failure() {
        return Optional.<RuntimeException>ofNullable(end)
                .or(() -> snapshotFailure)
                .or(() -> Optional.ofNullable(failure));
    }

    private static long now() {
        return System.nanoTime();
    }
}
