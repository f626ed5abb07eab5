package dev.gyre.bench.stream;

import java.io.Serializable;

/**
 * A factory for the records of a feed. All contenders share it, so that creating records costs each the same.
 *
 * @param <T> the record type
 */
@FunctionalInterface
public interface FeedRecordFactory<T> extends Serializable {
    /** Creates a record from its sequence number across all partitions and its time in milliseconds. */
    T make(long sequence, long millis);
}
