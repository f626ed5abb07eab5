/**
 * Internal: the observation of a job at one node, which yields its metrics, its history and its log. Start with
 * {@link dev.gyre.stream.monitor.JobMonitor}.
 *
 * <p>The package reads the replicated state and the worker's stages, and knows nothing of the node that calls it.
 */
package dev.gyre.stream.monitor;
