package dev.gyre.stream;

import dev.gyre.stream.snapshot.SnapshotLocation;

/** The environment variable with which the location of snapshots is chosen at launch. */
final class SnapshotsVariable {
    private static final String NAME = "GYRE_SNAPSHOTS";

    private SnapshotsVariable() {}

    /** Returns the job with the location that the variable names, or unchanged if it is unset or blank. */
    static Job applyTo(Job job) {
        var url = System.getenv().getOrDefault(NAME, "").strip();
        if (url.isEmpty()) {
            return job;
        }
        try {
            return job.snapshotsIn(SnapshotLocation.resolve(url, job.snapshotLocation()));
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new IllegalArgumentException(NAME + ": " + e.getMessage(), e);
        }
    }
}
