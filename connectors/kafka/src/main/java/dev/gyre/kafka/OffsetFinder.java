package dev.gyre.kafka;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Resolves a {@link Place} to offsets, with one request to each broker for any number of partitions.
 *
 * @param isolation decides whether the latest offset is before the first open transaction
 */
record OffsetFinder(Brokers brokers, ClientProperties properties, IsolationLevel isolation) {
    /** Creates a finder of starts, which leave out no record of an open transaction. */
    OffsetFinder(Brokers brokers, ClientProperties properties) {
        this(brokers, properties, properties.isolation());
    }

    /** Returns a finder of ends, which leave out no record that was acknowledged behind an open transaction. */
    OffsetFinder forEnds() {
        return new OffsetFinder(brokers, properties, IsolationLevel.READ_UNCOMMITTED);
    }

    /** Returns the offsets of those partitions whose leaders answer. This method blocks. */
    Map<TopicPartition, Long> find(Place place, Collection<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return Map.of();
        }
        return switch (place) {
            case Place.Earliest earliest -> ask(OffsetSpec.earliest(), partitions);
            case Place.Latest latest -> ask(OffsetSpec.latest(), partitions);
            case Place.Time(var time) -> forEnds().findTime(time.toEpochMilli(), partitions);
            case Place.Offsets(var offsets, var otherwise) -> complete(offsets, otherwise, partitions);
            case Place.Committed(var otherwise) ->
                complete(brokers.committed(properties.group().orElseThrow()), otherwise, partitions);
        };
    }

    private Map<TopicPartition, Long> ask(OffsetSpec which, Collection<TopicPartition> partitions) {
        return brokers.offsets(partitions, which, isolation);
    }

    /**
     * Asks for the ends first, because a record that is written between the two requests must not be skipped. With
     * {@code read_committed}, brokers would search only up to the first open transaction.
     */
    private Map<TopicPartition, Long> findTime(long millis, Collection<TopicPartition> partitions) {
        var ends = ask(OffsetSpec.latest(), partitions);
        var found = new HashMap<>(ask(OffsetSpec.forTimestamp(millis), ends.keySet()));
        found.replaceAll((partition, offset) -> offset < 0 ? ends.getOrDefault(partition, offset) : offset);
        return found;
    }

    private Map<TopicPartition, Long> complete(
            Map<TopicPartition, Long> given, Place otherwise, Collection<TopicPartition> partitions) {
        var found = new HashMap<>(given);
        found.keySet().retainAll(partitions);
        found.putAll(find(
                otherwise,
                partitions.stream().filter(one -> !given.containsKey(one)).toList()));
        return found;
    }
}
