package dev.gyre.bench.bugs.ledger;

/** The bugs of {@link LedgerApplication}, which are held out. */
public enum LedgerBug {
    /**
     * The reads of a recovery do not fence. An entry reaches one bookie, and a second bookie misses the request to
     * fence. The second and the third answer the read first, so the ledger is closed without the entry. The entry then
     * reaches the second bookie, and the old writer acknowledges appends that later reads lack.
     *
     * <p>Source: apache/bookkeeper#2614, fixed by apache/bookkeeper#2616.
     */
    RECOVERY_READ_UNFENCED,

    /**
     * A bookie that fails an entry which is already confirmed is replaced in the background. While the metadata service
     * does not answer, the writer confirms an entry with the new bookie and one other. The other broker recovers the
     * ledger from the remaining two of the stored ensemble, and its reads lack the acknowledged appends.
     *
     * <p>Source: apache/bookkeeper#1591.
     */
    ENSEMBLE_USED_BEFORE_STORED,

    /**
     * A recovery needs the answers of all bookies to decide where the ledger ends. The writer fails while one bookie of
     * its ensemble is down. No broker serves again for as long as that bookie stays down, which fails the check of
     * recovery in a run that heals only a majority.
     *
     * <p>Source: apache/bookkeeper#1067, fixed by apache/bookkeeper#1077.
     */
    RECOVERY_AWAITS_ALL
}
