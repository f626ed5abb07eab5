package dev.gyre.stream.metrics;

/**
 * The number of workers that an autoscaler wants a job to have.
 *
 * @param workers the number, which is within the autoscaler's bounds and may exceed the number of nodes
 * @param reason the measurements that led to it, as text for people
 */
public record Recommendation(int workers, String reason) {}
