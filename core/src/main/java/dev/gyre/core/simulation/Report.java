package dev.gyre.core.simulation;

import java.time.Duration;

/**
 * The summary of a successful run.
 *
 * @param seed the seed of the run
 * @param hash a hash of the run's events; a deterministic service gives the same hash for the same seed
 * @param events the number of events, such as sends, deliveries, faults and syncs
 * @param simulated the virtual duration of the run
 */
public record Report(long seed, long hash, long events, Duration simulated) {}
