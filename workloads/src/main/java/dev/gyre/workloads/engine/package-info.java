/**
 * The test engine, which starts the nodes, runs clients and faults, heals the faults, makes the final reads, and
 * records the history. It is deterministic: it runs on one thread, takes time from a timeline that an outside driver
 * advances, and takes random numbers from seeded streams. Nodes are reached through {@code ClusterHost}. This package
 * depends on {@code dev.gyre.core.simulation}, {@code dev.gyre.core.kv.service}, {@code nemesis} and {@code workload}.
 */
package dev.gyre.workloads.engine;
