package dev.gyre.stream.metrics;

/**
 * The utilization of one worker's thread, which is busy, backpressured or idle at any time. The times begin at 0 when
 * the worker starts, as it does after a recovery.
 *
 * @param node the id of the worker's node
 * @param uptimeNanos the time from the worker's start to this measurement
 * @param busyNanos the time during which it had work that it could do, including snapshots and rescales
 * @param backpressuredNanos the time during which it had none, and one of its stages had no room for output
 * @param busy the busy share of the time between the last two measurements, from 0 to 1
 * @param backpressured the backpressured share of that time, from 0 to 1
 */
public record WorkerMetrics(
        String node, long uptimeNanos, long busyNanos, long backpressuredNanos, double busy, double backpressured) {}
