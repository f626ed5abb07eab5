package dev.gyre.kafka;

import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A converter from the Kafka records of one partition to records of the job.
 *
 * @param function returns the converted record, or null to skip it
 * @param serdes the deserializers that the function uses, which are closed with the partition
 */
record RecordDecoder<T>(
        Function<? super ConsumerRecord<byte[], byte[]>, ? extends @Nullable T> function, OpenSerdes serdes) {

    /** Creates the function of one partition. */
    @FunctionalInterface
    interface Factory<T> {
        Function<? super ConsumerRecord<byte[], byte[]>, ? extends @Nullable T> create(OpenSerdes serdes);
    }

    static <T> RecordDecoder<T> open(Factory<T> factory, ClientProperties properties) {
        var serdes = new OpenSerdes(properties);
        try {
            return new RecordDecoder<>(factory.create(serdes), serdes);
        } catch (RuntimeException e) {
            serdes.close();
            throw e;
        }
    }
}
