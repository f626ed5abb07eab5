package dev.gyre.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.stream.writeahead.RefusalException;
import dev.gyre.stream.writeahead.RefusedRecord;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * Recognizes the records that brokers refuse because of their content.
 *
 * <p>A broker refuses a whole batch of the producer, and names the invalid records in it (KIP-467). The producer gives
 * each of those an exception of its own, and the other records of the batch a plain {@link KafkaException}. A batch that
 * is too large is split until one record remains. In a transaction, the records that have not been sent yet then fail
 * with the same type of exception as the invalid ones, so only the first such exception identifies a record.
 */
final class Refusals {
    /** The part of a broker's message that says which timestamps the topic accepts. */
    private static final Pattern TIMESTAMP_RANGE = Pattern.compile("within \\[(-?\\d+), (-?\\d+)]");

    /** A rule of a topic, and the reason to give for a record that breaks it. */
    private record Rule(Predicate<ProducerRecord<byte[], byte[]>> isBrokenBy, Exception refusal) {}

    private Refusals() {}

    /** Returns whether the exception of a send says that some record is invalid. */
    static boolean isRefusal(Exception failure) {
        return failure instanceof InvalidRecordException
                || failure instanceof InvalidTimestampException
                || failure instanceof RecordTooLargeException
                || failure instanceof RecordBatchTooLargeException
                || failure instanceof InvalidTopicException;
    }

    /** Returns whether the exception of a send says that another record of the same batch is invalid. */
    static boolean isBystander(Exception failure) {
        return failure.getClass() == KafkaException.class;
    }

    /**
     * Returns the refusal of one record, and of all later ones that break the same rule of the same topic. Finding each
     * of those on its own would take an aborted transaction. If the broker's message is not understood, that is what
     * happens.
     */
    static RefusalException of(List<ProducerRecord<byte[], byte[]>> records, int culprit, Exception cause) {
        var topic = records.get(culprit).topic();
        var culprits = new TreeMap<Integer, Exception>();
        culprits.put(culprit, cause);
        rule(String.valueOf(cause.getMessage()))
                .filter(rule -> rule.isBrokenBy().test(records.get(culprit)))
                .ifPresent(rule -> {
                    for (int i = culprit + 1; i < records.size(); i++) {
                        var one = records.get(i);
                        if (one.topic().equals(topic) && rule.isBrokenBy().test(one)) {
                            culprits.put(i, rule.refusal());
                        }
                    }
                });
        return new RefusalException(culprits);
    }

    /** Returns the rule that a broker's message states, if it is understood. */
    private static Optional<Rule> rule(String message) {
        if (message.contains("without key")) {
            return Optional.of(new Rule(
                    one -> one.key() == null,
                    new InvalidRecordException("A compacted topic does not accept records without key")));
        }
        var range = TIMESTAMP_RANGE.matcher(message);
        if (!range.find()) {
            return Optional.empty();
        }
        long from = Long.parseLong(range.group(1));
        long stated = Long.parseLong(range.group(2));
        long to = stated < 0 ? Long.MAX_VALUE : stated; // without a limit, the broker's sum overflows
        long now = System.currentTimeMillis();
        if (now < from || now > to) { // some brokers state durations instead of times
            return Optional.empty();
        }
        return Optional.of(new Rule(
                one -> one.timestamp() != null && (one.timestamp() < from || one.timestamp() > to),
                new InvalidTimestampException("The topic accepts only timestamps within [" + from + ", " + to + "]")));
    }

    /** Returns the dead letter for a refused record, as {@link KafkaSink#deadLetters} describes it. */
    static ProducerRecord<byte[], byte[]> deadLetter(
            String topic, RefusedRecord<ProducerRecord<byte[], byte[]>> refused) {
        var record = refused.record();
        var headers = new RecordHeaders(record.headers().toArray());
        headers.add("gyre.refused.id", refused.id().getBytes(UTF_8));
        headers.add("gyre.refused.topic", record.topic().getBytes(UTF_8));
        headers.add("gyre.refused.reason", refused.reason().getBytes(UTF_8));
        if (record.timestamp() != null) {
            headers.add("gyre.refused.timestamp", record.timestamp().toString().getBytes(UTF_8));
        }
        return new ProducerRecord<>(topic, null, null, record.key(), record.value(), headers);
    }
}
