/**
 * Benchmarks of a running job during a rescale ({@link dev.gyre.bench.stream.measure.StreamRescale}), with a slow sink
 * and during snapshots of large state ({@link dev.gyre.bench.stream.measure.StreamMemory}), when idle
 * ({@link dev.gyre.bench.stream.measure.StreamIdle}), and with many windows
 * ({@link dev.gyre.bench.stream.measure.StreamWindows}).
 *
 * <p>Except for the last, each run has its own JVM. Depends on the public dataflow API. Reads real clocks and is
 * not deterministic.
 */
@NullMarked
package dev.gyre.bench.stream.measure;

import org.jspecify.annotations.NullMarked;
