/** Benchmarks over loopback TCP: one link, and a dataflow on two processes. */
@NullMarked
package dev.gyre.bench.net;

import org.jspecify.annotations.NullMarked;
