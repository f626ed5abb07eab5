/**
 * Code shared by all contenders in the dataflow benchmark. {@link dev.gyre.bench.stream.Feed} generates the records,
 * {@link dev.gyre.bench.stream.OutputTally} collects the output, and {@link dev.gyre.bench.stream.ExpectedOutput}
 * computes the expected result.
 *
 * <p>State shared between the driver and the operators is static, so each JVM
 * runs one workload on one contender. The content of the records is deterministic, but their number is not.
 *
 * <p>Depends only on HdrHistogram. The driver and the contenders depend on this package.
 */
@NullMarked
package dev.gyre.bench.stream;

import org.jspecify.annotations.NullMarked;
