package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.time.Duration;
import java.util.Optional;

/**
 * Internal. The timeouts and limits of a job's {@link Coordinator}. Applications set them through the settings of
 * {@code LocalJob} or {@code ClusterJob}.
 *
 * @param workersToBegin the number of workers that the first generation waits for and runs on, as does the first of
 *     a {@code LocalJob} after a suspension; at least 1
 * @param heartbeatTimeout how long a worker may be silent before it is declared lost
 * @param solicitInterval how often the coordinator asks workers to repeat their reports; a fraction of the timeouts
 * @param snapshotInterval the time from the end of one snapshot to the start of the next, or empty for no periodic
 *     snapshots
 * @param snapshotTimeout how long a snapshot may take before it is aborted
 * @param rescaleTimeout how long a rescale may take before a notice reports it; the rescale is not aborted
 * @param retryDelay the delay before a failed snapshot is retried, and the initial backoff between failing generations
 * @param maxSnapshots the number of committed snapshots to retain; at least 1
 * @hidden
 */
@Internal
public record ControlSettings(
        int workersToBegin,
        Duration heartbeatTimeout,
        Duration solicitInterval,
        Optional<Duration> snapshotInterval,
        Duration snapshotTimeout,
        Duration rescaleTimeout,
        Duration retryDelay,
        int maxSnapshots) {
    /**
     * The defaults: one worker, a heartbeat timeout of 5 seconds, a snapshot every 10 seconds, and 3 retained
     * snapshots. The snapshot and rescale timeouts are 60 seconds, and the other two durations 1 second.
     */
    public static final ControlSettings DEFAULT = new ControlSettings(
            1,
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            Optional.of(Duration.ofSeconds(10)),
            Duration.ofSeconds(60),
            Duration.ofSeconds(60),
            Duration.ofSeconds(1),
            3);

    /**
     * Validates these settings. The constructor of {@link Coordinator} calls this method.
     *
     * @throws IllegalArgumentException if a number is less than 1, or a duration is not positive
     */
    public void check() {
        if (workersToBegin < 1 || maxSnapshots < 1) {
            throw new IllegalArgumentException("a job needs at least 1 worker and keeps at least 1 snapshot, not "
                    + workersToBegin + " and " + maxSnapshots);
        }
        positive("heartbeat timeout", heartbeatTimeout);
        positive("solicit interval", solicitInterval);
        snapshotInterval.ifPresent(interval -> positive("snapshot interval", interval));
        positive("snapshot timeout", snapshotTimeout);
        positive("rescale timeout", rescaleTimeout);
        positive("retry delay", retryDelay);
    }

    private static void positive(String what, Duration time) {
        if (!time.isPositive()) {
            throw new IllegalArgumentException("the " + what + " must be positive, not " + time);
        }
    }
}
