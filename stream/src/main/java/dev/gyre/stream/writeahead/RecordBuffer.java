package dev.gyre.stream.writeahead;

import java.util.List;

/**
 * The encoded records that a {@link WriteAheadWriter} has received since the last snapshot. All methods are called on
 * the worker's thread.
 *
 * @param <T> the type of the job's records
 */
public interface RecordBuffer<T> {
    /**
     * Encodes one record of the job as exactly one record for the destination. If this method throws, it must leave the
     * buffer unchanged, because {@code onError} may skip the record.
     *
     * @param time the record's event time in nanoseconds, or {@link Long#MIN_VALUE} if it has none
     */
    void add(T value, long time);

    /** Returns the number of buffered bytes. It is called often, and must be cheap. */
    long bytes();

    /**
     * Returns the buffered records in order, and empties the buffer.
     *
     * @return pieces that {@link Destination#decode} can decode one by one. A few hundred kilobytes are a good size
     */
    List<byte[]> take();

    /**
     * Returns what is needed to interpret the pieces, such as the names of columns. It is stored with each batch, so
     * that a changed program still writes each value to the right place. The default implementation returns an empty
     * list.
     */
    default List<String> layout() {
        return List.of();
    }

    /** Releases resources, such as serializers, when the writer is closed. The default implementation does nothing. */
    default void close() {}
}
