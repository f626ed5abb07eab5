/**
 * The workloads. Each defines the clients' operations, their wire format, and the checker for the history. The code is
 * deterministic: generators draw from seeded streams, and there are no clocks or threads. It depends on {@code json}
 * and on core's histories and checkers.
 */
package dev.gyre.workloads.spec;
