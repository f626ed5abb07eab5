package dev.gyre.stream.worker;

import dev.gyre.stream.control.Operation;

/** The purpose of a snapshot, as far as it concerns a worker. */
public enum SnapshotKind {
    /** The job continues from the snapshot, so sinks may hold output back across it. */
    REGULAR,

    /** Another job may start from a copy of the snapshot, so sinks complete their output. */
    SAVEPOINT,

    /** Sinks complete their output, and sources stop reading after the barrier unless the snapshot is aborted. */
    SUSPENSION;

    /** Returns the kind of a snapshot in progress. */
    public static SnapshotKind of(Operation.Snapshot snapshot) {
        if (snapshot.suspends()) {
            return SUSPENSION;
        }
        return snapshot.isForSavepoint() ? SAVEPOINT : REGULAR;
    }
}
