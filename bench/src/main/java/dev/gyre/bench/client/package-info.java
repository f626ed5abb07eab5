/**
 * Benchmarks of three server processes under the load of a client in a fourth process.
 *
 * <p>A {@link dev.gyre.bench.client.Contender} says how a system's servers are started and how its
 * {@link dev.gyre.bench.client.Client} connects. A {@link dev.gyre.bench.client.Trial} runs in the client's JVM: it
 * starts clusters, puts them under load with a {@link dev.gyre.bench.client.LoadDriver}, and checks their state. The
 * {@link dev.gyre.bench.client.ClientBench} runs the trials in turn, and prints a {@link dev.gyre.bench.client.Report}.
 */
@NullMarked
package dev.gyre.bench.client;

import org.jspecify.annotations.NullMarked;
