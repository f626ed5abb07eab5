package dev.gyre.kafka;

import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Records of a partition that came together.
 *
 * @param next the offset from which the consumer goes on: behind markers of transactions, aborted records and gaps too, which no record tells of
 * @param bytes what they take in memory, about
 */
record FetchedBatch(List<ConsumerRecord<byte[], byte[]>> records, long next, long bytes) {
    /** Of the objects around a record. */
    private static final int OVERHEAD = 150;

    static FetchedBatch of(List<ConsumerRecord<byte[], byte[]>> records, long next) {
        long bytes = 0;
        for (var one : records) {
            bytes += OVERHEAD + Math.max(0, one.serializedKeySize()) + Math.max(0, one.serializedValueSize());
        }
        return new FetchedBatch(records, next, bytes);
    }
}
