package dev.gyre.stream.checkpoint;

import dev.gyre.core.Promise;

/** The services of a node to those who read a committed snapshot while the job runs. */
public interface SnapshotReaders {
    /** Keeps a snapshot from being retired until {@code reading} is complete. It may have been retired already. */
    void lease(long snapshot, Promise<?> reading);

    /** Reports damage to the status and the workers of all nodes. */
    void report(DamagedObjects.Damage damage);
}
