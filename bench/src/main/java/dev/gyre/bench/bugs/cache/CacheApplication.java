package dev.gyre.bench.bugs.cache;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;

/**
 * A linearizable key-value store for the workload {@code lin-kv}, whose gateways serve reads from their caches. The
 * nodes' argument plants a {@link CacheBug}.
 *
 * <p>Each {@link Gateway} has a session at the {@link Store}, which tracks the keys that it has fetched. An update
 * takes effect once every session with its key has confirmed an invalidation or has expired. A gateway uses its cache
 * only under a lease, which ends before its session can expire.
 */
public final class CacheApplication {
    /** The application, whose first role serves the clients. */
    public static final Application APPLICATION = Application.of(
            ServiceRole.of("gateway", Msg.class, Gateway::new).nodes(2).calling("store"),
            ServiceRole.of("store", Msg.class, Store::new).nodes(1).calling("gateway"));

    private CacheApplication() {}
}
