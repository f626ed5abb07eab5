package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Promise;
import dev.gyre.core.loop.VitalWork;
import dev.gyre.stream.async.TaskLimit;
import java.util.concurrent.Callable;

/**
 * The queue of one node's requests to a bucket. Only a few run at a time, so that a server or a disk that hangs occupies
 * few threads. They are {@linkplain VitalWork vital}, and so do not wait for the background work of the application.
 */
final class BucketRequests implements Background {
    /** Enough to hide the latency of a server. */
    private static final int MAX_RUNNING = 8;

    /** Far more than the reads that a restore keeps in flight, which are 64 for each part of the snapshot. */
    private static final int MAX_WAITING = 1 << 14;

    private final Background background;
    private final SnapshotLocation location;
    private final TaskLimit running = new TaskLimit(MAX_RUNNING);

    /** The number of requests that are running or waiting. */
    private int pending;

    private long answered;

    BucketRequests(Background background, SnapshotLocation location) {
        this.background = background;
        this.location = location;
    }

    @Override
    public <T> Promise<T> run(Callable<T> work) {
        if (pending >= MAX_RUNNING + MAX_WAITING) {
            return Promise.of(StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    location + " is too slow: " + MAX_WAITING + " requests are waiting for it"));
        }
        pending++;
        VitalWork<T> vital = work::call;
        return running.run(() -> {
            var answer = background.run(vital);
            answer.whenDone(outcome -> {
                pending--;
                answered++;
            });
            return answer;
        });
    }

    /** Returns a number that changes with every finished request, or -1 if none is running. */
    long progress() {
        return pending == 0 ? -1 : answered;
    }
}
