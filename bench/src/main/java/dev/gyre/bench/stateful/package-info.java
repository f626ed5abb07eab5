/**
 * Stateful jobs on Gyre and on Flink: Nexmark with state on the heap, and a job whose state is on disk. Start with
 * {@link dev.gyre.bench.stateful.StatefulBench}.
 */
@NullMarked
package dev.gyre.bench.stateful;

import org.jspecify.annotations.NullMarked;
