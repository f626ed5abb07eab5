package dev.gyre.stream.metrics;

/**
 * The time that one stage takes. A stage is a source, an exchange or a union together with the operators up to the next
 * one. These call each other directly, so their time is measured together.
 *
 * @param stage the {@linkplain OperatorMetrics#operator name of the operator} with which it begins
 * @param busyNanos the time that all workers together have spent in its source, functions and sinks
 * @param backpressuredNanos the time for which all workers together had no room for its output, because a later stage
 *     or a sink was full
 * @param busy the busy share of the time between the last two measurements, from 0 to 1, at the worker with the highest
 * @param backpressured the backpressured share of that time, from 0 to 1, at the worker with the highest
 */
public record StageMetrics(String stage, long busyNanos, long backpressuredNanos, double busy, double backpressured) {}
