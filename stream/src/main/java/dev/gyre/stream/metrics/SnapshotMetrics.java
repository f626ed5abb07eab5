package dev.gyre.stream.metrics;

import java.util.Optional;

/**
 * The snapshots that one node has seen since it started.
 *
 * @param completed the number of committed snapshots
 * @param aborted the number of snapshots that failed, timed out or were interrupted by a recovery
 * @param lastBytes the bytes that were written for the last committed snapshot, which leaves out the unchanged state
 *     that it shares with earlier ones; empty if the job has no snapshot
 * @param lastDurationMillis the time from the beginning of that snapshot to its commit; empty if this node did not see
 *     both
 * @param ageMillis the time since the last commit, or since this node started if it has seen none
 */
public record SnapshotMetrics(
        long completed, long aborted, Optional<Long> lastBytes, Optional<Long> lastDurationMillis, long ageMillis) {}
