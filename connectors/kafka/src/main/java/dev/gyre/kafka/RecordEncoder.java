package dev.gyre.kafka;

import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Makes records of Kafka's of what a job gives, for one writer.
 *
 * @param maxBytes of a record, as the producer's {@code max.request.size}: what it would not send is refused while the job can still let it go
 */
record RecordEncoder<T>(Function<? super T, ProducerRecord<byte[], byte[]>> function, int maxBytes) {
    /** What a record takes beside key, value and headers, at most, with the frame of a batch around it. */
    private static final int FRAME = 128;

    private static final int FRAME_OF_HEADER = 10;

    /** @param time of the record in the job, which is its timestamp if the function gives it none; {@link Long#MIN_VALUE}: it has none, and gets that of when it is written */
    ProducerRecord<byte[], byte[]> make(T value, long time) {
        var made = function.apply(value);
        long bytes = FRAME + length(made.key()) + length(made.value());
        for (var header : made.headers()) {
            bytes += FRAME_OF_HEADER + header.key().length() * 3L + length(header.value());
        }
        if (bytes > maxBytes) {
            throw new RecordTooLargeException(
                    ClientExceptionTranslator.name(made) + " is larger than max.request.size allows, which is "
                            + maxBytes
                            + ": set that property at the sink, and max.message.bytes at the topic; or let such records go with onError(…)");
        }
        boolean hasTime = made.timestamp() != null || time < 0;
        return hasTime
                ? made
                : new ProducerRecord<>(
                        made.topic(), made.partition(), time / 1_000_000, made.key(), made.value(), made.headers());
    }

    private static long length(byte[] some) {
        return some == null ? 0 : some.length;
    }
}
