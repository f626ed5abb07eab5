package dev.gyre.bench.bugs.paxos;

/** The bugs of {@link PaxosNode}. */
public enum PaxosBug {
    /**
     * A promise to another node is kept only in memory. The acceptor restarts and accepts a write with a lower ballot,
     * which the proposer of the higher ballot has not seen and overwrites.
     */
    PROMISE_NOT_PERSISTED,

    /**
     * Reads skip the second phase. One returns a value that only a minority has accepted, and a later read asks another
     * majority and returns the previous value.
     */
    READ_NOT_WRITTEN_BACK,

    /**
     * Accepting a ballot does not raise the promise. An acceptor misses the first phase of a write but accepts its
     * value, and then replaces it with that of a delayed, lower ballot.
     */
    ACCEPT_KEEPS_PROMISE,

    /**
     * A promise for an earlier ballot counts for the current one. It is delayed while another node writes, and the
     * proposer continues from the outdated value that it reports.
     */
    STALE_PROMISE_COUNTED,

    /**
     * Recovery takes the promised ballot for that of the accepted value. An acceptor misses a write, makes a promise
     * and restarts. Its outdated value then appears to be the newest.
     */
    BALLOTS_CONFUSED_AT_RESTART
}
