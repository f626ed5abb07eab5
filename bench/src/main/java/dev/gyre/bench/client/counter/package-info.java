/** A replicated counter on {@code Replica}, compared with one on Aeron Cluster. */
@NullMarked
package dev.gyre.bench.client.counter;

import org.jspecify.annotations.NullMarked;
