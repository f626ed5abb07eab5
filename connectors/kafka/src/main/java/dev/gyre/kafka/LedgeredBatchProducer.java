package dev.gyre.kafka;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The batches of one life of a writer, of which the brokers know how many are written: with each, in the same transaction, its number is committed as the offset of a consumer group that has no other purpose. So whoever
 * finds a batch in a snapshot can ask whether it is there.
 *
 * <p>The group and the transactional id have the ledger's name, which no other life of a writer has. Who opens a ledger ends what somebody else has under way in it, by the client's own fencing: so the mark that is read
 * behind that is the last word, and of two workers that both commit a batch one fails.
 *
 * <p>Blocks; for a thread of its own.
 */
final class LedgeredBatchProducer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LedgeredBatchProducer.class);

    private static final Duration ANSWER = Duration.ofMillis(ClientProperties.ANSWER_MILLIS);

    /** For the connections to end: nothing is under way that matters. */
    private static final Duration GOODBYE = Duration.ofMillis(500);

    private final String name;
    private final ClientProperties brokers;
    private final TopicPartition place;
    private final KafkaProducer<byte[], byte[]> producer;
    /** Of the group, which it never joins: it asks. */
    private final KafkaConsumer<byte[], byte[]> group;

    private OptionalLong mark = OptionalLong.empty();

    /** A record that was not taken, and why. */
    private record Refused(ProducerRecord<byte[], byte[]> record, Exception why) {}

    /** @param topic where the mark is: it belongs to the first partition, as an offset needs one that is there */
    private LedgeredBatchProducer(String name, ClientProperties brokers, String topic) {
        this.name = name;
        this.brokers = brokers;
        this.place = new TopicPartition(topic, 0);
        var properties = brokers.producer();
        properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, name);
        this.producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
        this.group =
                new KafkaConsumer<>(brokers.reader(name), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** A new one. Its mark is there before the first batch, so that one which is missing later has been deleted. */
    static LedgeredBatchProducer begin(String name, ClientProperties brokers, String topic) {
        return new LedgeredBatchProducer(name, brokers, topic).open(ledger -> ledger.remark(0));
    }

    /** One that another writer has begun. */
    static LedgeredBatchProducer resume(String name, ClientProperties brokers, String topic) {
        return new LedgeredBatchProducer(name, brokers, topic).open(LedgeredBatchProducer::findMark);
    }

    private LedgeredBatchProducer open(Consumer<LedgeredBatchProducer> setMark) {
        try {
            checkTopic();
            producer.initTransactions();
            setMark.accept(this);
            return this;
        } catch (RuntimeException e) {
            close();
            throw e instanceof InterruptException
                    ? e
                    : ClientExceptionTranslator.of("topic \"" + place.topic() + "\" cannot be written", brokers, e);
        }
    }

    String name() {
        return name;
    }

    /** The number of the last batch that is written; absent when the brokers have deleted it. */
    OptionalLong mark() {
        return mark;
    }

    /** The producer would wait for a minute for a topic that is not there, or a broker. */
    private void checkTopic() {
        var partitions = group.partitionsFor(place.topic(), ANSWER);
        if (partitions == null || partitions.isEmpty()) {
            throw new UnknownTopicOrPartitionException(place.topic());
        }
    }

    /** Waits for the end of transactions that have an offset. */
    private void findMark() {
        var offset = group.committed(Set.of(place), ANSWER).get(place);
        mark = offset == null ? OptionalLong.empty() : OptionalLong.of(offset.offset());
    }

    /** Commits a mark without a batch. Brokers delete one that is not committed again for some days. */
    void remark(long number) {
        producer.beginTransaction();
        sendMark(number);
        producer.commitTransaction();
        mark = OptionalLong.of(number);
    }

    private void sendMark(long number) {
        producer.sendOffsetsToTransaction(
                Map.of(place, new OffsetAndMetadata(number, "batches of a job that are written")),
                group.groupMetadata());
    }

    /** Writes a batch with its number: both, or nothing. */
    void write(SnapshotRecordBatch batch) {
        var refused = new ArrayBlockingQueue<Refused>(1); // the first: others follow from it
        try {
            producer.beginTransaction();
            batch.forEachRecord(record -> send(record, refused));
            sendMark(batch.number());
            producer.commitTransaction();
            mark = OptionalLong.of(batch.number());
        } catch (KafkaException e) {
            abort();
            var first = refused.poll();
            throw first == null
                    ? ClientExceptionTranslator.of(
                            batch.records() + " records for topic \"" + batch.topic() + "\" cannot be written",
                            brokers,
                            e)
                    : ClientExceptionTranslator.of(
                            ClientExceptionTranslator.name(first.record) + " cannot be written", brokers, first.why);
        }
    }

    private void send(ProducerRecord<byte[], byte[]> record, Queue<Refused> refused) {
        Future<?> unused = producer.send(record, (where, why) -> {
            boolean isFirst = why != null && refused.offer(new Refused(record, why));
            log.trace("{} is there, or refused: {}", where, isFirst);
        });
    }

    /** Readers of committed records wait for the end of each transaction: this one is not to be ended by its timeout. */
    private void abort() {
        try {
            producer.abortTransaction();
        } catch (KafkaException | IllegalStateException e) {
            log.debug("the transaction of {} is over, or its end is not known; who resumes it ends it", name, e);
        }
    }

    @Override
    public void close() {
        group.close(CloseOptions.timeout(GOODBYE));
        producer.close(GOODBYE);
    }
}
