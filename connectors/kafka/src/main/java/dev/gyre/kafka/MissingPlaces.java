package dev.gyre.kafka;

import dev.gyre.stream.writeahead.RefusalException;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Finds the records whose topic or partition does not exist. The producer waits for those until {@code max.block.ms} has passed, and
 * then reports a timeout that names no record. The topics of a sink's settings are not its concern: without them, the program is wrong.
 */
final class MissingPlaces {
    private final Collection<String> ownTopics;

    /** Whether a transaction has failed for such a record. Later ones are then checked first, to spare them the wait. */
    private boolean hasSeenAny;

    MissingPlaces(Collection<String> ownTopics) {
        this.ownTopics = ownTopics;
    }

    /** Throws a refusal of the records without a place, if there have been such records before. */
    void checkBefore(List<ProducerRecord<byte[], byte[]>> records, Brokers brokers) {
        if (hasSeenAny) {
            check(records, brokers);
        }
    }

    /** Throws a refusal of the records without a place, if there are any. Brokers that create topics on demand have done so by now. */
    void check(List<ProducerRecord<byte[], byte[]>> records, Brokers brokers) {
        var topics = brokers.describe(records.stream()
                .filter(this::mayLackPlace)
                .map(ProducerRecord::topic)
                .distinct()
                .toList());
        var culprits = new TreeMap<Integer, Exception>();
        int index = 0;
        for (var record : records) {
            var topic = topics.get(record.topic());
            if (topic == null && !ownTopics.contains(record.topic())) {
                culprits.put(
                        index, new UnknownTopicOrPartitionException("there is no topic \"" + record.topic() + "\""));
            } else if (topic != null
                    && record.partition() != null
                    && record.partition() >= topic.partitions().size()) {
                culprits.put(
                        index,
                        new UnknownTopicOrPartitionException(
                                "topic \"" + record.topic() + "\" has no partition " + record.partition()));
            }
            index++;
        }
        if (!culprits.isEmpty()) {
            hasSeenAny = true;
            throw new RefusalException(culprits);
        }
    }

    private boolean mayLackPlace(ProducerRecord<byte[], byte[]> record) {
        return record.partition() != null || !ownTopics.contains(record.topic());
    }
}
