package dev.gyre.kafka;

import dev.gyre.kafka.PartitionLister.Topics;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * An unbounded source that reads Kafka topics.
 *
 * <pre>{@code
 * var source = KafkaSource.topics(servers, "orders")
 *         .values(StringDeserializer::new)
 *         .from(Start.latest())
 *         .group("order-totals");
 * }</pre>
 *
 * <p><b>Partitions.</b> Each Kafka partition is a partition of the source, with a name such as {@code orders-3}. New
 * partitions, and new topics that match a pattern, are discovered while the job runs.
 *
 * <p><b>Offsets</b> are stored in the job's snapshots, and the job resumes from those. The offsets of a consumer group
 * are read only for {@link Start#committed}. If the brokers no longer have the offset at which the job resumes, the job
 * fails with an exception that names it, unless {@link #ifGone} is set.
 *
 * <p><b>Transactions.</b> Records of aborted or open transactions are not read, unless the property
 * {@code isolation.level} is {@code read_uncommitted}.
 *
 * <p><b>Errors.</b> An exception from a deserializer fails the job. To skip malformed records, read bytes and parse
 * them in a {@code map} that follows {@link dev.gyre.stream.Stream#onError()}.
 *
 * <p>Each worker has one consumer on a background thread, which reads ahead by about 4 MiB per partition. While no
 * broker answers, the source emits nothing and the job waits.
 *
 * <p>The configuration is immutable: each configuration method returns a new source.
 *
 * @param <T> the type of the records that the source emits
 */
public final class KafkaSource<T> implements Source<T> {
    private static final Map<String, String> OWNED = Map.of(
            ConsumerConfig.GROUP_ID_CONFIG, "call group(…)",
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "call from(…), and ifGone(…)",
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "offsets are stored in the job's snapshots",
            ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, "call values(…) or records(…)",
            ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, "call values(…) or records(…)");

    private final ClientProperties brokers;
    private final Topics topics;
    private final StartOffsetFinder starts;
    private final Duration listedEvery;
    private final Supplier<RecordDecoder<T>> decoders;
    private final PartitionLister lister;
    /** The consumer of each worker, by the worker's thread. */
    private final ConcurrentHashMap<Thread, ConsumerThread> consumers = new ConcurrentHashMap<>();

    private KafkaSource(
            ClientProperties brokers,
            Topics topics,
            StartOffsetFinder starts,
            Duration listedEvery,
            Supplier<RecordDecoder<T>> decoders) {
        this.brokers = brokers;
        this.topics = topics;
        this.starts = starts;
        this.listedEvery = listedEvery;
        this.decoders = decoders;
        this.lister = new PartitionLister(brokers, topics);
    }

    private static KafkaSource<byte[]> of(String servers, Topics topics) {
        var starts = new StartOffsetFinder(Start.earliest(), Optional.empty());
        return new KafkaSource<>(
                ClientProperties.at(servers), topics, starts, Duration.ofSeconds(30), () -> ConsumerRecord::value);
    }

    /**
     * Returns a source of the values of the given topics, as bytes. Records without a value are skipped.
     *
     * @param servers the brokers to contact first, in the format of {@code bootstrap.servers}, such as
     *     {@code "kafka1:9092,kafka2:9092"}
     * @param names one or more topics, which must exist
     * @throws IllegalArgumentException if no topic is given
     */
    public static KafkaSource<byte[]> topics(String servers, String... names) {
        if (names.length == 0) {
            throw new IllegalArgumentException("a Kafka source needs at least one topic");
        }
        return of(servers, new Topics.Named(List.of(names)));
    }

    /**
     * Returns a source of the values, as bytes, of all topics whose entire name matches {@code names}. This includes
     * topics that are created while the job runs. Records without a value are skipped.
     *
     * @param servers the brokers to contact first, in the format of {@code bootstrap.servers}
     */
    public static KafkaSource<byte[]> topicsLike(String servers, Pattern names) {
        return of(servers, new Topics.Matching(names));
    }

    /**
     * Returns a source that emits the deserialized value of each record. Records without a value, such as the
     * tombstones of a compacted topic, are skipped; use {@link #records(Function)} to see them.
     *
     * @param deserializers creates a deserializer for each partition, such as {@code StringDeserializer::new}
     */
    public <V> KafkaSource<V> values(Supplier<? extends Deserializer<V>> deserializers) {
        return new KafkaSource<>(brokers, topics, starts, listedEvery, () -> {
            var deserializer = deserializers.get();
            return record -> record.value() == null
                    ? null
                    : deserializer.deserialize(record.topic(), record.headers(), record.value());
        });
    }

    /**
     * Returns a source that emits the result of applying {@code function} to each Kafka record. The function has access
     * to the key, value, headers, timestamp, partition and offset.
     *
     * @param function called concurrently by all workers; returns null to skip a record
     */
    public <U> KafkaSource<U> records(
            Function<? super ConsumerRecord<byte[], byte[]>, ? extends @Nullable U> function) {
        return new KafkaSource<>(brokers, topics, starts, listedEvery, () -> function::apply);
    }

    /**
     * Returns a source that deserializes the key and value of each Kafka record, and emits the result of applying
     * {@code function} to it. A missing key or value is null.
     *
     * <pre>{@code
     * var source = KafkaSource.topics(servers, "clicks")
     *         .records(
     *                 StringDeserializer::new,
     *                 StringDeserializer::new,
     *                 record -> new Click(record.key(), record.value(), record.timestamp()));
     * }</pre>
     *
     * @param keys creates a key deserializer for each partition
     * @param values creates a value deserializer for each partition
     * @param function called concurrently by all workers; returns null to skip a record
     */
    public <K, V, U> KafkaSource<U> records(
            Supplier<? extends Deserializer<K>> keys,
            Supplier<? extends Deserializer<V>> values,
            Function<? super ConsumerRecord<K, V>, ? extends @Nullable U> function) {
        return new KafkaSource<>(brokers, topics, starts, listedEvery, () -> {
            var key = keys.get();
            var value = values.get();
            return record -> function.apply(decoded(
                    record,
                    read(key, record.topic(), record.headers(), record.key()),
                    read(value, record.topic(), record.headers(), record.value())));
        });
    }

    private static <V> @Nullable V read(
            Deserializer<V> deserializer, String topic, Headers headers, byte @Nullable [] bytes) {
        return bytes == null ? null : deserializer.deserialize(topic, headers, bytes);
    }

    @SuppressWarnings("NullAway") // Kafka represents a missing key or value as null
    private static <K, V> ConsumerRecord<K, V> decoded(
            ConsumerRecord<byte[], byte[]> record, @Nullable K key, @Nullable V value) {
        return new ConsumerRecord<>(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.timestampType() == null ? TimestampType.NO_TIMESTAMP_TYPE : record.timestampType(),
                record.serializedKeySize(),
                record.serializedValueSize(),
                key,
                value,
                record.headers(),
                record.leaderEpoch());
    }

    /**
     * Returns a source that begins at {@code start} in each partition for which the job has no stored offset. The
     * default is {@link Start#earliest}.
     */
    public KafkaSource<T> from(Start start) {
        return new KafkaSource<>(brokers, topics, new StartOffsetFinder(start, starts.ifGone()), listedEvery, decoders);
    }

    /**
     * Returns a source that continues at {@code start} if its offset is out of range, because retention has deleted the
     * records or the topic was re-created. Records may then be skipped or read twice, and a warning is logged. By
     * default the job fails instead.
     */
    public KafkaSource<T> ifGone(Start start) {
        var finder = new StartOffsetFinder(starts.start(), Optional.of(start));
        return new KafkaSource<>(brokers, topics, finder, listedEvery, decoders);
    }

    /**
     * Returns a source that commits its offsets to the consumer group {@code id} after each committed snapshot, so that
     * monitoring tools can show the job's lag. The source does not join the group, and no other consumer may be a
     * member of it.
     */
    public KafkaSource<T> group(String id) {
        var inGroup = brokers.with(ConsumerConfig.GROUP_ID_CONFIG, id, Map.of());
        return new KafkaSource<>(inGroup, topics, starts, listedEvery, decoders);
    }

    /**
     * Returns a source that looks for new partitions and topics at the given interval. The default is 30 seconds.
     *
     * @throws IllegalArgumentException if {@code time} is not positive
     */
    public KafkaSource<T> lookEvery(Duration time) {
        if (!time.isPositive()) {
            throw new IllegalArgumentException("lookEvery: the interval must be positive, but was " + time);
        }
        return new KafkaSource<>(brokers, topics, starts, time, decoders);
    }

    /**
     * Returns a source whose Kafka clients have the given consumer property, such as {@code security.protocol}.
     *
     * @throws IllegalArgumentException if the property is {@code group.id}, {@code auto.offset.reset} or
     *     {@code enable.auto.commit}, or names a deserializer; the source sets these itself
     */
    public KafkaSource<T> property(String name, Object value) {
        return new KafkaSource<>(brokers.with(name, value, OWNED), topics, starts, listedEvery, decoders);
    }

    /**
     * Returns the names of the topics' partitions. The first call waits for the brokers. Later calls return the last
     * known list and refresh it in the background.
     *
     * @throws IllegalStateException if no list is known yet and no broker answers or a topic does not exist, or if the
     *     source starts at committed offsets and has no {@linkplain #group group}
     */
    @Override
    public List<String> partitions() {
        if (starts.start().place() instanceof Start.Place.Committed && !brokers.hasGroup()) {
            throw new IllegalStateException("Start.committed needs a consumer group: set one with group(…)");
        }
        return lister.partitions();
    }

    @Override
    public Optional<Duration> listedEvery() {
        return Optional.of(listedEvery);
    }

    /** Returns true, because a broker that has just started may omit topics from its list. */
    @Override
    public boolean remembersPartitions() {
        return true;
    }

    /**
     * Returns only the kind of connector. Each offset is stored under the name of its topic and partition, so topics
     * may be added, and brokers, credentials and the group may change.
     */
    @Override
    public Map<String, String> snapshotIdentity() {
        return Map.of("connector", "kafka");
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        var partition = PartitionLister.partition(name);
        var queue = new FetchQueue(partition, offset(partition, position));
        var decoder = decoders.get();
        return new TopicPartitionReader<T>(queue, read(queue), decoder, brokers.hasGroup());
    }

    private long offset(TopicPartition partition, Optional<Object> position) {
        return switch (position.orElseGet(() -> StartOffsetFinder.unknown(starts.start()))) {
            case Long offset -> offset;
            case Object other ->
                throw new IllegalArgumentException(
                        other + " is not an offset of " + partition
                                + ": the snapshot is from another kind of source. Rename this source, or start without the snapshot");
        };
    }

    /** Adds a partition to the consumer of the calling worker, and starts that consumer if necessary. */
    private ConsumerThread read(FetchQueue queue) {
        consumers.values().removeIf(ConsumerThread::isOver);
        return consumers.compute(Thread.currentThread(), (worker, existing) -> {
            if (existing != null && existing.open(queue)) {
                return existing;
            }
            var made = new ConsumerThread(brokers, starts);
            made.open(queue);
            made.start();
            return made;
        });
    }
}
