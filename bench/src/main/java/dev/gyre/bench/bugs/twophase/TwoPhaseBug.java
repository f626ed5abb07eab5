package dev.gyre.bench.bugs.twophase;

/** The bugs of {@link TwoPhaseNode}. */
public enum TwoPhaseBug {
    /**
     * Recovery restores only the write locks of prepared transactions. A participant restarts while a reader's request
     * to another one is delayed. A writer changes both keys in between, and the reader sees half of its appends.
     */
    READ_LOCKS_NOT_RECOVERED,

    /**
     * A transaction is in no table while its commit record is being synced. The disk is slow, a participant inquires,
     * and the coordinator presumes an abort of a transaction that it then acknowledges.
     */
    ABORT_PRESUMED_DURING_SYNC,

    /**
     * A participant acknowledges a commit before its record is durable. The coordinator forgets the transaction. After
     * a power loss the participant is in doubt again, and receives an abort.
     */
    COMMIT_ACKNOWLEDGED_EARLY,

    /**
     * The participants are told to commit while the decision is being synced. Only one hears it before the coordinator
     * loses power, and the other is later told to abort.
     */
    DECISION_SENT_BEFORE_SYNC,

    /**
     * A restarted coordinator continues after the highest number in its log, which has only commits. A participant that
     * is still in doubt takes a new transaction for a duplicate of the old one, and commits the wrong operations.
     */
    NUMBER_REUSED
}
