package dev.gyre.kafka;

import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.Sink;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Topics of Kafka as a sink.
 *
 * <pre>{@code
 * KafkaSink.entries("localhost:9092", "totals", StringSerializer::new, LongSerializer::new)
 * }</pre>
 *
 * <p><b>Exactly once</b>, if nothing else is said: readers with {@code isolation.level=read_committed} see each record once, whatever fails, when the snapshot that has it is committed. The records between two snapshots are kept in memory
 * and in the snapshot, and then written in one transaction a worker. With {@link #atLeastOnce} they are there within milliseconds, and some twice after a failure.
 *
 * <p><b>Order.</b> Records of one key are written in the order of the job, and those of a snapshot behind those of earlier ones. In the one snapshot in which a key moves to another worker with a rescale, its records from before and behind that may come in either order.
 *
 * <p><b>What is left at the brokers</b>: for each writer, and each time it is opened, a transactional id and a consumer group of the same name, which begins with the {@linkplain #prefix prefix}. Brokers forget both after some days. A user of a secured cluster needs the rights
 * to write and to read the topic, to write with such ids, and to read such groups.
 *
 * <p><b>Threads.</b> A worker never waits for a broker. While none answers, what is committed waits, and the job soon does.
 *
 * <p>Immutable.
 *
 * @param <T> what the job gives
 */
public final class KafkaSink<T> implements Sink<T> {
    private static final Map<String, String> OWNED = Map.of(
            ProducerConfig.TRANSACTIONAL_ID_CONFIG, "call prefix(…)",
            ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, "name serializers where the sink is made",
            ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, "name serializers where the sink is made");

    /** The producer's own, where nothing is set. */
    private static final int MAX_REQUEST_SIZE = 1 << 20;

    private final Settings settings;
    private final Supplier<? extends Function<? super T, ProducerRecord<byte[], byte[]>>> makers;

    /** What does not depend on the type of records. */
    private record Settings(ClientProperties brokers, String topic, String prefix, boolean isExact, Unknown unknown) {
        int maxBytes() {
            var set = brokers.properties().get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG);
            return set == null ? MAX_REQUEST_SIZE : Integer.parseInt(set.toString());
        }
    }

    private KafkaSink(
            Settings settings, Supplier<? extends Function<? super T, ProducerRecord<byte[], byte[]>>> makers) {
        this.settings = settings;
        this.makers = makers;
    }

    /**
     * Writes values, without keys.
     *
     * @param servers some of the brokers, as {@code bootstrap.servers} has them
     * @param topic which must be there
     * @param serializers makes one of Kafka's for each worker, such as {@code StringSerializer::new}
     */
    public static <V> KafkaSink<V> values(String servers, String topic, Supplier<? extends Serializer<V>> serializers) {
        return new KafkaSink<>(settings(servers, topic), () -> {
            var serializer = serializers.get();
            return value -> new ProducerRecord<>(topic, serializer.serialize(topic, value));
        });
    }

    /** As {@link #values}, of values with keys, as {@code entries()} gives them. */
    public static <K, V> KafkaSink<Keyed<K, V>> entries(
            String servers,
            String topic,
            Supplier<? extends Serializer<K>> keys,
            Supplier<? extends Serializer<V>> values) {
        return records(servers, topic, keys, values, entry -> new ProducerRecord<>(topic, entry.key(), entry.value()));
    }

    /**
     * Writes the records that a function makes: with headers, a timestamp, a partition, or for other topics.
     *
     * @param topic where most records go; the sink keeps its mark there
     * @param function for several threads
     */
    public static <K, V, T> KafkaSink<T> records(
            String servers,
            String topic,
            Supplier<? extends Serializer<K>> keys,
            Supplier<? extends Serializer<V>> values,
            Function<? super T, ProducerRecord<K, V>> function) {
        return new KafkaSink<>(settings(servers, topic), () -> {
            var key = keys.get();
            var value = values.get();
            return given -> {
                var record = function.apply(given);
                return new ProducerRecord<>(
                        record.topic(),
                        record.partition(),
                        record.timestamp(),
                        write(key, record, record.key()),
                        write(value, record, record.value()),
                        record.headers());
            };
        });
    }

    @SuppressWarnings("NullAway") // a record without a key or a value has null there
    private static <V> byte[] write(Serializer<V> serializer, ProducerRecord<?, ?> of, @Nullable V value) {
        return value == null ? null : serializer.serialize(of.topic(), of.headers(), value);
    }

    private static Settings settings(String servers, String topic) {
        return new Settings(ClientProperties.at(servers), topic, "gyre-" + topic, true, Unknown.REFUSE);
    }

    /** The same sink, which writes at once: for who cares about milliseconds, and not about a record that comes twice after a failure. */
    public KafkaSink<T> atLeastOnce() {
        return new KafkaSink<>(
                new Settings(settings.brokers, settings.topic, settings.prefix, false, settings.unknown), makers);
    }

    /** What the names of its transactional ids and groups begin with, as rights may depend on it; "gyre-" and the topic without this. */
    public KafkaSink<T> prefix(String start) {
        return new KafkaSink<>(
                new Settings(settings.brokers, settings.topic, start, settings.isExact, settings.unknown), makers);
    }

    /** What to do with records of which nobody knows whether they are written, as may be when a job goes on after a week; without this the job ends. */
    public KafkaSink<T> ifUnknown(Unknown what) {
        return new KafkaSink<>(
                new Settings(settings.brokers, settings.topic, settings.prefix, settings.isExact, what), makers);
    }

    /** A property of Kafka's producer, as {@code compression.type}. */
    public KafkaSink<T> property(String name, Object value) {
        var brokers = settings.brokers.with(name, value, OWNED);
        return new KafkaSink<>(
                new Settings(brokers, settings.topic, settings.prefix, settings.isExact, settings.unknown), makers);
    }

    @Override
    public Writer<T> open(Context context) {
        var left = new ArrayList<SnapshotRecordBatch>();
        context.prepared().forEach(one -> left.addAll(SnapshotRecordBatch.ofState(one)));
        var maker = new RecordEncoder<T>(makers.get(), settings.maxBytes());
        if (!settings.isExact) {
            return new AtLeastOnceWriter<>(
                    maker, settings.topic, new AtLeastOnceProducerThread(settings.brokers), left);
        }
        var name = settings.prefix + "-" + Uuid.randomUuid();
        var committer = new BatchCommitterThread(settings.brokers, settings.topic, name, settings.unknown, left);
        return new WriteAheadSinkWriter<>(maker, settings.topic, name, committer);
    }
}
