package dev.gyre.stream.writeahead;

import java.util.List;

/**
 * The output that a {@link Destination} writes atomically. It is a whole batch, unless records of that batch are refused.
 *
 * @param batch the batch that the records come from; the mark belongs to its writer
 * @param expectedMark the mark before the transaction
 * @param mark the mark after it
 * @param records the records to write, in order; possibly none. They are decoded on demand, so iterate over the list
 *     instead of copying it
 * @param deadLetters the refused records to store with them; empty unless
 *     {@link WriteAheadOptions#withDeadLetters} is set
 * @param <R> the type of the records
 */
public record Transaction<R>(
        StoredBatch batch, long expectedMark, long mark, List<R> records, List<RefusedRecord<R>> deadLetters) {}
