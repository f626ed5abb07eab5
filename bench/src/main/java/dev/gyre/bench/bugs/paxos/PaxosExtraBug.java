package dev.gyre.bench.bugs.paxos;

import dev.gyre.bench.bugs.support.PlantedBug;

/** Further bugs of {@link PaxosNode}, which are held out. */
public enum PaxosExtraBug implements PlantedBug.Extra<PaxosBug> {
    /**
     * When a round has succeeded, the acceptors discard its promise and keep only the value. A compare-and-set
     * completes its first phase, and its proposal is delayed. Another one from the same value succeeds on another node.
     * The acceptors no longer reject the lower ballot, so both succeed.
     *
     * <p>Source: scylladb/scylladb#6154.
     */
    PROMISE_PRUNED
}
