/**
 * Maelstrom's workloads and their checkers, for simulations in unit tests. See {@link dev.gyre.workloads.Workload}.
 *
 * @since 0.4.0
 */
package dev.gyre.workloads;
