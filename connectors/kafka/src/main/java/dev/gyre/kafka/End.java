package dev.gyre.kafka;

import java.time.Instant;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The place at which a bounded {@link KafkaSource} stops reading each partition. The record at that place is not read.
 *
 * <pre>{@code
 * var source =
 *         KafkaSource.topics(servers, "payments").from(Start.at(from)).until(End.at(to));
 * }</pre>
 *
 * <p>Instances are immutable.
 *
 * @see KafkaSource#until
 */
public final class End {
    private final Place place;

    private End(Place place) {
        this.place = place;
    }

    /**
     * Returns an end at the end offsets that the partitions have when the job starts. They are stored in snapshots, so a
     * job that is interrupted stops at the same records. A durable job that has completed and is started again reads the
     * records that have been written since.
     */
    public static End latest() {
        return new End(new Place.Latest());
    }

    /**
     * Returns an end at the first record whose timestamp is not before {@code time}, or at the end of the partition if
     * there is no such record. Older records that follow it in the partition are not read.
     *
     * @throws IllegalArgumentException if {@code time} is before 1970, or in the future
     */
    public static End at(Instant time) {
        if (time.isAfter(Instant.now())) {
            throw new IllegalArgumentException("the end time must not be in the future, but was " + time
                    + ". To read what the topics contain so far, use End.latest()");
        }
        return new End(new Place.Time(time));
    }

    /**
     * Returns an end at the given offsets. The source waits for an offset that its partition has not reached yet.
     *
     * @param offsets the offset of the first record not to read, for partitions of the source's topics
     * @param otherwise the end for all other partitions
     * @throws IllegalArgumentException if an offset is negative
     */
    public static End offsets(Map<TopicPartition, Long> offsets, End otherwise) {
        return new End(new Place.Offsets(offsets, otherwise.place));
    }

    Place place() {
        return place;
    }

    @Override
    public String toString() {
        return place.toString();
    }
}
