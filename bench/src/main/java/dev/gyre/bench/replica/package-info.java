/** Benchmarks of replicas whose state is on disk. */
package dev.gyre.bench.replica;
