package dev.gyre.kafka;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.TransientFailure;
import dev.gyre.stream.writeahead.RecordBuffer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** The buffer of one writer, which converts records of the job to Kafka records. */
final class RecordEncoder<T> implements RecordBuffer<T> {
    /** An upper bound on the bytes that a record and its batch need apart from key, value and headers. */
    private static final int FRAME = 128;

    private static final int FRAME_OF_HEADER = 10;

    /** The producer's default for {@code max.request.size}. */
    private static final int MAX_REQUEST_SIZE = 1 << 20;

    private final Function<? super T, ProducerRecord<byte[], byte[]>> function;
    private final OpenSerdes serdes;
    private final RecordTime choice;
    /** The producer's limit. Larger records are rejected here, where the handler of {@code onError} can get them. */
    private final int maxBytes;

    private final PackedRecords packed = new PackedRecords();
    /** A time that has passed. The clock is read only for an event time after it. */
    private long pastMillis;

    /** Creates the function of one writer. */
    @FunctionalInterface
    interface Factory<T> {
        Function<? super T, ProducerRecord<byte[], byte[]>> create(OpenSerdes serdes);
    }

    RecordEncoder(Factory<T> factory, SinkSettings settings) {
        this.choice = settings.time();
        this.maxBytes = settings.properties().number(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, MAX_REQUEST_SIZE);
        this.serdes = new OpenSerdes(settings.properties());
        try {
            this.function = factory.create(serdes);
        } catch (RuntimeException e) {
            serdes.close();
            throw e;
        }
    }

    @Override
    public void add(T value, long time) {
        var made = serialize(value);
        long bytes = FRAME + length(made.key()) + length(made.value());
        for (var header : made.headers()) {
            bytes += FRAME_OF_HEADER + header.key().length() * 3L + length(header.value());
        }
        if (bytes > maxBytes) {
            throw new RecordTooLargeException(
                    KafkaErrors.name(made) + " is larger than max.request.size, which is " + maxBytes
                            + ". Raise that property on the sink and max.message.bytes on the topic,"
                            + " or skip such records with onError(…)");
        }
        packed.add(made, made.timestamp() == null ? timestamp(time) : made.timestamp());
    }

    private ProducerRecord<byte[], byte[]> serialize(T value) {
        try {
            return function.apply(value);
        } catch (RuntimeException e) {
            throw KafkaErrors.isUnrelatedToRecord(e) && PermanentFailure.in(e).isEmpty()
                    ? new TransientFailure("records cannot be serialized at the moment: " + e, e)
                    : e;
        }
    }

    private long timestamp(long eventNanos) {
        if (eventNanos < 0 || choice == RecordTime.WRITE_TIME) {
            return PackedRecords.ABSENT;
        }
        long millis = eventNanos / 1_000_000;
        if (choice == RecordTime.EVENT_TIME || millis <= pastMillis) {
            return millis;
        }
        pastMillis = System.currentTimeMillis();
        return Math.min(millis, pastMillis);
    }

    private static long length(byte[] some) {
        return some == null ? 0 : some.length;
    }

    /** Returns the number of buffered records. */
    int count() {
        return packed.count();
    }

    @Override
    public long bytes() {
        return packed.size();
    }

    @Override
    public List<byte[]> take() {
        return packed.take();
    }

    @Override
    public void close() {
        serdes.close();
    }
}
