package dev.gyre.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Makes a value of the job of a record of Kafka's, for one partition. */
@FunctionalInterface
interface RecordDecoder<T> {
    /** The value; null leaves the record out. */
    @Nullable T decode(ConsumerRecord<byte[], byte[]> record);
}
