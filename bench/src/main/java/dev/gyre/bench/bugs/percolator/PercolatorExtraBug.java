package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.PlantedBug;

/** Further bugs of {@link PercolatorNode}, which are held out. */
public enum PercolatorExtraBug implements PlantedBug.Extra<PercolatorBug> {
    /**
     * A transaction whose commit finds its lock gone is retried, by repeating its writes on a new snapshot. Its client
     * still gets the reads of the first attempt. The commit is delayed until the lock has expired, and another
     * transaction appends to the key. The retry appends after an element that its own read of the key lacks.
     *
     * <p>Source: pingcap/tidb#10075 and pingcap/tidb#10076, both found by Jepsen. There the retry follows a conflict or
     * the loss of the connection to the placement driver.
     */
    RETRY_AFTER_LOST_LOCK
}
