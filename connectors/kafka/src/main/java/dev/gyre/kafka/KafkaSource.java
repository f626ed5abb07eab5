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
 * Topics of Kafka as a source.
 *
 * <pre>{@code
 * KafkaSource.topics("localhost:9092", "orders").values(StringDeserializer::new)
 * }</pre>
 *
 * <p><b>Partitions</b> are those of the topics, and are called as Kafka does: {@code orders-3}. New ones, and new topics that match a pattern, are found while the job runs. The source never ends.
 *
 * <p><b>Positions</b> are offsets, and are kept in the job's snapshots: what a consumer group has committed is not asked for, but for the first {@linkplain #from start}. If a {@linkplain #group group} is named, it is
 * told of positions when their snapshot is committed, so that tools can tell how far the job is behind. A position that the brokers have deleted ends the job with a message that names both offsets, unless
 * {@link #ifGone} says where to go on.
 *
 * <p><b>Transactions.</b> Records of transactions that are aborted or open are not read, unless the property {@code isolation.level} is {@code read_uncommitted}.
 *
 * <p><b>Threads.</b> A worker never waits for a broker: it has a thread with a consumer for all its partitions, which reads ahead up to a bound. While no broker answers the source has nothing, and the job waits.
 *
 * <p>Immutable, but for those threads.
 *
 * @param <T> what is made of a record
 */
public final class KafkaSource<T> implements Source<T> {
    private static final Map<String, String> OWNED = Map.of(
            ConsumerConfig.GROUP_ID_CONFIG, "call group(…)",
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "call from(…), and ifGone(…)",
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "the job's snapshots say what was read",
            ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, "call values(…) or records(…)",
            ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, "call values(…) or records(…)");

    private final ClientProperties brokers;
    private final Topics topics;
    private final StartOffsetFinder starts;
    private final Duration listedEvery;
    private final Supplier<RecordDecoder<T>> decoders;
    private final PartitionLister lister;
    /** Of each worker's thread. */
    private final ConcurrentHashMap<Thread, ConsumerThread> fetchers = new ConcurrentHashMap<>();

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
     * The values of topics, as bytes.
     *
     * @param servers some of the brokers, as {@code bootstrap.servers} has them: {@code "kafka1:9092,kafka2:9092"}
     * @param names one or more topics, which must be there
     */
    public static KafkaSource<byte[]> topics(String servers, String... names) {
        if (names.length == 0) {
            throw new IllegalArgumentException("a source reads one topic or more: name them");
        }
        return of(servers, new Topics.Named(List.of(names)));
    }

    /** As {@link #topics}, of all topics whose whole names match a pattern, now or later. */
    public static KafkaSource<byte[]> topicsLike(String servers, Pattern names) {
        return of(servers, new Topics.Matching(names));
    }

    /**
     * The values of records, as a deserializer of Kafka's has them. Records without a value, with which a compacted topic deletes a key, are left out: see {@link #records(Function)}.
     *
     * @param deserializers makes one for each partition, such as {@code StringDeserializer::new}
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
     * What a function makes of records: of key, value, headers, timestamp, or where they are from.
     *
     * @param function for several threads; null leaves a record out
     */
    public <U> KafkaSource<U> records(
            Function<? super ConsumerRecord<byte[], byte[]>, ? extends @Nullable U> function) {
        return new KafkaSource<>(brokers, topics, starts, listedEvery, () -> function::apply);
    }

    /**
     * As {@link #records(Function)}, of keys and values that deserializers of Kafka's have read; each is null where the record has none.
     *
     * <pre>{@code
     * .records(StringDeserializer::new, LongDeserializer::new, record -> new Payment(record.key(), record.value(), record.timestamp()))
     * }</pre>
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

    @SuppressWarnings("NullAway") // a record without a key or a value has null there, in Kafka's own class too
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

    /** Where partitions are read from of which the job has no position; {@link Start#earliest} without this. */
    public KafkaSource<T> from(Start start) {
        return new KafkaSource<>(brokers, topics, new StartOffsetFinder(start, starts.ifGone()), listedEvery, decoders);
    }

    /**
     * Where to go on when a position is not there any more, since the brokers have deleted what was there or the topic was made anew. Records may be left out then, or read twice, which the log tells. Without this, the job ends.
     */
    public KafkaSource<T> ifGone(Start start) {
        var finder = new StartOffsetFinder(starts.start(), Optional.of(start));
        return new KafkaSource<>(brokers, topics, finder, listedEvery, decoders);
    }

    /** Tells a consumer group how far the job has read, whenever a snapshot is committed: for tools that show lag. No other consumer may be in that group. */
    public KafkaSource<T> group(String id) {
        var inGroup = brokers.with(ConsumerConfig.GROUP_ID_CONFIG, id, Map.of());
        return new KafkaSource<>(inGroup, topics, starts, listedEvery, decoders);
    }

    /** How often to look for new partitions; 30 seconds without this. */
    public KafkaSource<T> lookEvery(Duration time) {
        if (!time.isPositive()) {
            throw new IllegalArgumentException("new partitions are looked for after a time above zero, not " + time);
        }
        return new KafkaSource<>(brokers, topics, starts, time, decoders);
    }

    /** A property of Kafka's consumer, as {@code security.protocol}. */
    public KafkaSource<T> property(String name, Object value) {
        return new KafkaSource<>(brokers.with(name, value, OWNED), topics, starts, listedEvery, decoders);
    }

    /** {@inheritDoc} @throws IllegalStateException when no broker answers, or a topic is not there */
    @Override
    public List<String> partitions() {
        if (starts.start().place() instanceof Start.Place.Committed && !brokers.hasGroup()) {
            throw new IllegalStateException("it begins where a group has committed: name that with group(…)");
        }
        return lister.partitions();
    }

    @Override
    public Optional<Duration> listedEvery() {
        return Optional.of(listedEvery);
    }

    /** {@inheritDoc} A broker that has just started may not know of all topics. */
    @Override
    public boolean remembersPartitions() {
        return true;
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        var partition = PartitionLister.partition(name);
        var feed = new FetchQueue(partition, offset(partition, position));
        var decoder = decoders.get();
        return new TopicPartitionReader<T>(feed, read(feed), decoder, brokers.hasGroup());
    }

    private long offset(TopicPartition partition, Optional<Object> position) {
        return switch (position.orElseGet(() -> StartOffsetFinder.unknown(starts.start()))) {
            case Long offset -> offset;
            case Object other ->
                throw new IllegalArgumentException(other + " is no offset in " + partition
                        + ": it is the position of another source; rename this one, or begin anew");
        };
    }

    /** All partitions that are opened on a thread are read by one consumer: so there is one for each worker. */
    private ConsumerThread read(FetchQueue feed) {
        fetchers.values().removeIf(ConsumerThread::isOver);
        return fetchers.compute(Thread.currentThread(), (worker, there) -> {
            if (there != null && there.open(feed)) {
                return there;
            }
            var made = new ConsumerThread(brokers, starts);
            made.open(feed);
            made.start();
            return made;
        });
    }
}
