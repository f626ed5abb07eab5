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
 * A sink that writes records to Kafka topics.
 *
 * <pre>{@code
 * var sink = KafkaSink.entries(servers, "totals", StringSerializer::new, LongSerializer::new)
 *         .property("compression.type", "zstd");
 * }</pre>
 *
 * <p><b>Delivery.</b> By default the sink is exactly-once: a consumer with {@code isolation.level=read_committed} sees
 * each record once, after the snapshot that contains it has been committed. Until then the records are kept in memory
 * and in the snapshot. Each worker then writes its records in one transaction. A worker slows down when it holds 64 MiB
 * of such records, and fails at 256 MiB, so the job must take snapshots regularly. With {@link #atLeastOnce} records
 * are written immediately, and may be repeated after a failure.
 *
 * <p><b>Order.</b> Records with the same key are written in the order in which the job emitted them, and records of one
 * snapshot follow those of earlier snapshots. There is one exception: in the snapshot during which a rescale moves a
 * key to another worker, the key's records from the two workers may be written in either order.
 *
 * <p><b>Timestamps.</b> A record without a timestamp of its own gets its event time, or the producer's current time if
 * it has none.
 *
 * <p><b>Permissions.</b> Each time a worker opens the exactly-once sink, it creates a transactional id and a consumer
 * group of the same name, which begins with the {@linkplain #prefix prefix}. The group's offset records which snapshots
 * have been written. On a secured cluster, the job needs permission to write and read the topic, to describe and write
 * with these transactional ids, and to describe and read these groups.
 *
 * <p>A worker never blocks on a broker. While no broker answers, output accumulates until backpressure stops the job.
 *
 * <p>Instances are immutable: each configuration method returns a new sink.
 *
 * @param <T> the type of the records that the job writes
 */
public final class KafkaSink<T> implements Sink<T> {
    private static final Map<String, String> OWNED = Map.of(
            ProducerConfig.TRANSACTIONAL_ID_CONFIG, "call prefix(…)",
            ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, "pass serializers to the factory method",
            ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, "pass serializers to the factory method");

    /** The producer's default for {@code max.request.size}. */
    private static final int MAX_REQUEST_SIZE = 1 << 20;

    private final Settings settings;
    private final Supplier<? extends Function<? super T, ProducerRecord<byte[], byte[]>>> converters;

    /** The settings that do not depend on the record type. */
    private record Settings(ClientProperties brokers, String topic, String prefix, boolean isExact, Unknown unknown) {
        int maxBytes() {
            var set = brokers.properties().get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG);
            return set == null ? MAX_REQUEST_SIZE : Integer.parseInt(set.toString());
        }
    }

    private KafkaSink(
            Settings settings, Supplier<? extends Function<? super T, ProducerRecord<byte[], byte[]>>> converters) {
        this.settings = settings;
        this.converters = converters;
    }

    /**
     * Returns a sink that writes each record of the job as the value of a Kafka record without a key.
     *
     * @param servers the brokers to contact first, in the format of {@code bootstrap.servers}
     * @param topic the topic to write to, which must exist
     * @param serializers creates a serializer for each worker, such as {@code StringSerializer::new}
     */
    public static <V> KafkaSink<V> values(String servers, String topic, Supplier<? extends Serializer<V>> serializers) {
        return new KafkaSink<>(settings(servers, topic), () -> {
            var serializer = serializers.get();
            return value -> new ProducerRecord<>(topic, serializer.serialize(topic, value));
        });
    }

    /**
     * Returns a sink that writes key-value pairs, such as those of {@link dev.gyre.stream.KeyedStream#entries()}.
     *
     * @param servers the brokers to contact first, in the format of {@code bootstrap.servers}
     * @param topic the topic to write to, which must exist
     * @param keys creates a key serializer for each worker
     * @param values creates a value serializer for each worker
     */
    public static <K, V> KafkaSink<Keyed<K, V>> entries(
            String servers,
            String topic,
            Supplier<? extends Serializer<K>> keys,
            Supplier<? extends Serializer<V>> values) {
        return records(servers, topic, keys, values, entry -> new ProducerRecord<>(topic, entry.key(), entry.value()));
    }

    /**
     * Returns a sink that writes the Kafka record that {@code function} creates for each record of the job. Use it to
     * set headers, a timestamp or a partition, or to write to several topics. A null key or value is written as null,
     * without a call to the serializer.
     *
     * <pre>{@code
     * var sink = KafkaSink.records(
     *         servers,
     *         "clicks",
     *         StringSerializer::new,
     *         StringSerializer::new,
     *         (Click click) -> new ProducerRecord<>("clicks", null, click.millis(), click.user(), click.page()));
     * }</pre>
     *
     * @param servers the brokers to contact first, in the format of {@code bootstrap.servers}
     * @param topic an existing topic, usually the main destination. The sink commits its progress as an offset of this
     *     topic's first partition
     * @param keys creates a key serializer for each worker
     * @param values creates a value serializer for each worker
     * @param function creates the Kafka record; called concurrently by all workers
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

    @SuppressWarnings("NullAway") // Kafka represents a missing key or value as null
    private static <V> byte[] write(Serializer<V> serializer, ProducerRecord<?, ?> of, @Nullable V value) {
        return value == null ? null : serializer.serialize(of.topic(), of.headers(), value);
    }

    private static Settings settings(String servers, String topic) {
        return new Settings(ClientProperties.at(servers), topic, "gyre-" + topic, true, Unknown.REFUSE);
    }

    /**
     * Returns a sink that writes records immediately and without transactions. Consumers see them within milliseconds,
     * but may see some twice after a failure. Records that no broker has acknowledged are included in snapshots, so
     * none is lost.
     */
    public KafkaSink<T> atLeastOnce() {
        return new KafkaSink<>(
                new Settings(settings.brokers, settings.topic, settings.prefix, false, settings.unknown), converters);
    }

    /**
     * Returns a sink whose transactional ids and consumer groups have names that begin with {@code start}. Set it to
     * match the cluster's access rules. The default is {@code "gyre-"} followed by the topic.
     */
    public KafkaSink<T> prefix(String start) {
        return new KafkaSink<>(
                new Settings(settings.brokers, settings.topic, start, settings.isExact, settings.unknown), converters);
    }

    /**
     * Returns a sink that applies the given policy if, after a restart, it cannot determine whether the records in the
     * snapshot have been written. This can happen when a job was stopped for longer than the brokers retain offsets.
     * The default is {@link Unknown#REFUSE}.
     */
    public KafkaSink<T> ifUnknown(Unknown what) {
        return new KafkaSink<>(
                new Settings(settings.brokers, settings.topic, settings.prefix, settings.isExact, what), converters);
    }

    /**
     * Returns a sink whose Kafka clients have the given producer property, such as {@code compression.type} or
     * {@code security.protocol}.
     *
     * @throws IllegalArgumentException if the property is {@code transactional.id} or names a serializer, which the
     *     sink sets itself
     */
    public KafkaSink<T> property(String name, Object value) {
        var brokers = settings.brokers.with(name, value, OWNED);
        return new KafkaSink<>(
                new Settings(brokers, settings.topic, settings.prefix, settings.isExact, settings.unknown), converters);
    }

    /**
     * Returns the kind of connector, the topic and the prefix. The records in a snapshot are written to the topic and
     * under the transactional id that they were prepared for. A copy of the job with another topic or prefix would
     * therefore write to the original's topic, and fence its producers. Brokers and credentials may change.
     */
    @Override
    public Map<String, String> snapshotIdentity() {
        return Map.of("connector", "kafka", "topic", settings.topic, "transactional id prefix", settings.prefix);
    }

    @Override
    public Writer<T> open(Context context) {
        var restored = new ArrayList<OutputBatch>();
        context.prepared().forEach(one -> restored.addAll(OutputBatch.ofState(one)));
        var encoder = new RecordEncoder<T>(converters.get(), settings.maxBytes());
        if (!settings.isExact) {
            return new AtLeastOnceWriter<>(encoder, settings.topic, new ProducerThread(settings.brokers), restored);
        }
        var name = settings.prefix + "-" + Uuid.randomUuid();
        var committer = new CommitterThread(settings.brokers, settings.topic, name, settings.unknown, restored);
        return new ExactlyOnceWriter<>(encoder, settings.topic, name, committer);
    }
}
