package dev.gyre.bench.bugs.cache;

/** The bugs of {@link CacheApplication}, which are held out. */
public enum CacheBug {
    /**
     * An invalidation removes a cached value, but does not cancel a fetch that is in flight. The store answers a fetch,
     * and the invalidation for a write overtakes that reply. The gateway caches the old value, and returns it after the
     * write has been acknowledged.
     *
     * <p>Source: redis/lettuce#3481 and diennea/blazingcache#120.
     */
    FILL_AFTER_INVALIDATION,

    /**
     * A gateway keeps its cache when it gets a new session. The store restarts or expires the old session, and so no
     * longer tracks the cached keys. It acknowledges a write without an invalidation, and the gateway returns the old
     * value.
     *
     * <p>Source: hazelcast/hazelcast#2425.
     */
    KEPT_IN_NEW_SESSION,

    /**
     * A gateway counts its lease from the arrival of the reply, not from the sending of the request. The reply to a
     * renewal is delayed until the store has expired the session and acknowledged a write. The gateway then returns the
     * old value, until its next renewal is answered.
     *
     * <p>Source: the review of golemcloud/golem#3834, where the lease is on a shard.
     */
    LEASE_FROM_REPLY
}
