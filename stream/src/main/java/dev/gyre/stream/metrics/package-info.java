/**
 * The measurements of a running job. Start with {@link dev.gyre.stream.metrics.JobMetrics}, which {@code LocalJob} and
 * {@code ClusterJob} return. The same figures are exported to Prometheus; see {@code docs/reference/monitoring.md}.
 */
package dev.gyre.stream.metrics;
