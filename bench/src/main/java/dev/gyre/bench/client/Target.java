package dev.gyre.bench.client;

/**
 * A ratio between two contenders that Gyre aims for: a minimum for a rate, and otherwise a maximum.
 *
 * @param subject the contender whose figure is divided
 * @param reference the contender whose figure is the divisor. If it has variants, the best of them counts.
 */
public record Target(Row row, Quantity quantity, String subject, String reference, double ratio) {}
