/** The {@code kv} example compared with etcd, each through its own Java client. */
@NullMarked
package dev.gyre.bench.client.kv;

import org.jspecify.annotations.NullMarked;
