/** A replicated counter on {@code RaftService} compared with one on Aeron Cluster, each under a remote client's load. */
@NullMarked
package dev.gyre.bench.client.counter;

import org.jspecify.annotations.NullMarked;
