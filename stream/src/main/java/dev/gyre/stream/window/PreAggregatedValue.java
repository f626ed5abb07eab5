package dev.gyre.stream.window;

/**
 * A partial result for one key and window, which a {@link Combiner} sends in place of the records.
 *
 * @param accumulator an accumulator of the window's aggregate, which the receiver may keep and modify
 * @param records the number of records in the accumulator, at least 1
 */
public record PreAggregatedValue(Object accumulator, long records) {}
