package dev.gyre.bench.bugs.shard;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;

/**
 * A linearizable key-value store for the workload {@code lin-kv}, whose keys move between two shards. The nodes'
 * argument plants a {@link ShardBug}.
 *
 * <p>Each key belongs to a slot, which at most one {@link Shard} serves. The {@link Balancer} moves one slot after the
 * other. A {@link Router} follows a slot when a shard refuses it, and retries requests under an id. The results of
 * those move with the slot. Nothing is replicated.
 */
public final class ShardApplication {
    /** The application, whose first role serves the clients. */
    public static final Application APPLICATION = Application.of(
            ServiceRole.of("router", Msg.class, Router::new).nodes(2).calling("shard"),
            ServiceRole.of("shard", Msg.class, Shard::new).nodes(2),
            ServiceRole.of("balancer", Msg.class, Balancer::new).nodes(1).calling("shard"));

    private ShardApplication() {}
}
