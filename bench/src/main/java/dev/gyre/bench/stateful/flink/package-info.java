/** The jobs of {@code bench/run stateful}, written for Flink's DataStream API. */
@NullMarked
package dev.gyre.bench.stateful.flink;

import org.jspecify.annotations.NullMarked;
