package dev.gyre.kafka;

import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Consecutive records of one partition.
 *
 * @param after the position after them, which also skips transaction markers, aborted records and compaction gaps. A
 *     batch without records only moves the position
 */
record FetchedBatch(List<ConsumerRecord<byte[], byte[]>> records, Position.At after) {
    /** The approximate size of the objects that represent one record, apart from its key, value and headers. */
    static final int OVERHEAD = 150;

    private static final int HEADER_OVERHEAD = 100;

    /** Returns the approximate size of a record in memory. */
    static long bytes(ConsumerRecord<byte[], byte[]> record) {
        long bytes = OVERHEAD + length(record.key()) + length(record.value());
        for (var header : record.headers().toArray()) {
            // Reading a header also copies it out of the broker's response, which it would otherwise keep in memory.
            bytes += HEADER_OVERHEAD + header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
