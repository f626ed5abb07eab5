package dev.gyre.bench.bugs.shard;

/** The bugs of {@link ShardApplication}, which are held out. */
public enum ShardBug {
    /**
     * The balancer abandons a move whose import has not been confirmed, and lets the source serve the slot again. Only
     * the reply was lost, so the target serves it too. One router writes to the target, and the other then reads the
     * old value from the source. The next move of the slot also overwrites that write.
     *
     * <p>Source: apache/kvrocks#3147.
     */
    SOURCE_RESUMED_AFTER_TIMEOUT,

    /**
     * A shard keeps the freeze of a slot only in memory. It exports the slot, restarts before it is told to drop it,
     * and serves it again. It acknowledges a write that the target lacks, and reads miss that write once the move is
     * complete.
     *
     * <p>Source: redis/redis#6339 and redis/redis#10517, where the state of a migration is lost in a failover.
     */
    FREEZE_FORGOTTEN,

    /**
     * A router gives a request a new id when it turns to another shard. The source executes a compare-and-set, the
     * reply is lost, and the slot moves before the retry. The target does not recognize the retry and executes it
     * again, so the client is told that a successful operation has failed.
     *
     * <p>Source: yugabyte/yugabyte-db#14005, where a tablet is split.
     */
    NEW_ID_AFTER_MOVE,

    /**
     * A router that gives up reports the error of its last attempt. The first attempt executes a write but times out.
     * The slot is then frozen for a slow move, and the shards refuse the other attempts. The client is told that the
     * write has definitely failed, and a later read returns its value.
     *
     * <p>Source: mongodb/specifications#1297 and mongodb/mongo-java-driver#1013.
     */
    LAST_ERROR_REPORTED
}
