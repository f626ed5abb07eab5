/** Routers, shards and a balancer that moves keys between them, and mistakes in moves and retries. */
@NullMarked
package dev.gyre.bench.bugs.shard;

import org.jspecify.annotations.NullMarked;
