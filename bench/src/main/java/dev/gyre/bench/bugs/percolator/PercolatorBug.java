package dev.gyre.bench.bugs.percolator;

/** The bugs of {@link PercolatorNode}. */
public enum PercolatorBug {
    /**
     * A rollback that finds no lock leaves no record. The prewrite of the primary key is delayed until a secondary lock
     * has expired and been rolled back. It then succeeds, and half of the transaction commits.
     */
    ROLLBACK_NOT_RECORDED,

    /**
     * A timeout of the primary key's commit starts the usual cleanup. Only the reply was lost, so the primary key is
     * committed and the others are rolled back.
     */
    CLEANUP_AFTER_UNKNOWN_COMMIT,

    /**
     * A rollback removes the lock of a key whoever holds it. A late rollback removes a secondary lock of another
     * transaction, which commits without that key.
     */
    FOREIGN_LOCK_REMOVED,

    /**
     * The oracle issues timestamps of a range whose reservation is not yet durable. After a power loss it issues them
     * again, and a transaction reads a snapshot from before an acknowledged commit.
     */
    RANGE_USED_BEFORE_SYNC,

    /**
     * Only the newest version of a key is searched for a transaction's commit. The commit of a secondary key is lost,
     * the primary key is written again, and the remaining lock is rolled back instead of forward.
     */
    OLDER_COMMIT_OVERLOOKED
}
