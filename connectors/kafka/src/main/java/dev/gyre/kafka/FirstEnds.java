package dev.gyre.kafka;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * The end offsets that partitions had when a worker of this process first needed them for {@link Start#latest}. A job
 * that fails before its first snapshot has no positions, and asking the brokers again would skip all records since its
 * start, including one that has caused the failure. This class is thread-safe.
 */
final class FirstEnds {
    private final Map<Key, Long> ends = new ConcurrentHashMap<>();

    private record Key(TopicPartition partition, String topicId) {}

    /**
     * Returns the first known end offsets of partitions, which may be their current ones. This method blocks.
     *
     * @param topicIds the partitions, each with the id of its topic
     * @return the offsets, except those of partitions whose leaders have never answered
     */
    Map<TopicPartition, Long> find(OffsetFinder finder, Map<TopicPartition, String> topicIds) {
        var latest = finder.find(new Place.Latest(), topicIds.keySet());
        var first = new HashMap<TopicPartition, Long>();
        topicIds.forEach((partition, topicId) -> {
            var end = ends.computeIfAbsent(new Key(partition, topicId), unknown -> latest.get(partition));
            if (end != null) {
                first.put(partition, end);
            }
        });
        return first;
    }
}
