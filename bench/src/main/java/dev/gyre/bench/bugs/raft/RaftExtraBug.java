package dev.gyre.bench.bugs.raft;

import dev.gyre.bench.bugs.support.PlantedBug;

/** Further bugs of {@link RaftNode}, which are held out. */
public enum RaftExtraBug implements PlantedBug.Extra<RaftBug> {
    /**
     * A follower forgets its vote when it learns who leads the term. Two candidates of one term are cut off from each
     * other. A node that lags behind elects the first, and rejects its first entries. It then grants the delayed
     * request of the second. Each leader commits another write at the same index, and its reads miss the write of the
     * other.
     *
     * <p>Source: camunda/camunda#5356, fixed by camunda/camunda#5368, and microsoft/CCF#8094.
     */
    VOTE_CLEARED_BY_LEADER,

    /**
     * A follower commits up to the end of its own log, instead of the end of the request. A leader commits more entries
     * than fit into a message, is cut off, and appends a write. Its successor commits another entry at that index, and
     * repairs the log from the start of the old term. The first batch ends before the conflict, so the former leader
     * commits and acknowledges its write, which later reads miss.
     *
     * <p>Source: scylladb/scylladb#9965 and atomix/copycat#265.
     */
    COMMIT_BEYOND_MATCH,

    /**
     * A leader queues proposals while its log is busy, and gives each the term that is current when it is appended. It
     * is deposed while a write waits for a sync, and appends that write in the term of its successor. The successor's
     * entry at that index seems to match, so the former leader commits and acknowledges a write that later reads miss.
     *
     * <p>Source: camunda/camunda#5360.
     */
    ENTRY_IN_LATER_TERM
}
