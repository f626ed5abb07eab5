package dev.gyre.kafka;

import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The query behind a {@link Start} or an {@link End}, which an {@link OffsetFinder} resolves to offsets. */
sealed interface Place {
    /** The oldest record that the brokers retain. */
    record Earliest() implements Place {}

    /** The offset of the next record that will be written. */
    record Latest() implements Place {}

    /** The first record whose timestamp is not before {@code time}, or the end if there is none. */
    record Time(Instant time) implements Place {
        public Time {
            if (time.isBefore(Instant.EPOCH)) {
                throw new IllegalArgumentException("the time must not be before 1970, but was " + time);
            }
        }
    }

    /** The offset that the source's consumer group has committed. */
    record Committed(Place otherwise) implements Place {}

    /** Offsets that are given by partition. */
    record Offsets(Map<TopicPartition, Long> offsets, Place otherwise) implements Place {
        public Offsets {
            offsets = Map.copyOf(offsets);
            offsets.forEach((partition, offset) -> {
                if (offset < 0) {
                    throw new IllegalArgumentException(
                            "the offset of " + partition + " must not be negative, but was " + offset);
                }
            });
        }
    }

    /** Returns this place with {@code instead} wherever it has {@link Latest}. */
    default Place replaceLatest(Place instead) {
        return switch (this) {
            case Latest latest -> instead;
            case Committed(var otherwise) -> new Committed(otherwise.replaceLatest(instead));
            case Offsets(var offsets, var otherwise) -> new Offsets(offsets, otherwise.replaceLatest(instead));
            case Earliest earliest -> this;
            case Time time -> this;
        };
    }

    /** Returns whether this place, or one that it falls back on, is of the given kind. */
    default boolean uses(Class<? extends Place> kind) {
        return kind.isInstance(this)
                || (this instanceof Committed committed && committed.otherwise().uses(kind))
                || (this instanceof Offsets given && given.otherwise().uses(kind));
    }

    /** Returns the offset of a partition, if it is known without asking the brokers. */
    default OptionalLong known(TopicPartition partition) {
        if (this instanceof Offsets(var offsets, var otherwise)) {
            var offset = offsets.get(partition);
            return offset == null ? otherwise.known(partition) : OptionalLong.of(offset);
        }
        return OptionalLong.empty();
    }

    /** Adds the partitions that this place names to {@code partitions}. */
    default void addNamed(Set<TopicPartition> partitions) {
        if (this instanceof Offsets(var offsets, var otherwise)) {
            partitions.addAll(offsets.keySet());
            otherwise.addNamed(partitions);
        } else if (this instanceof Committed(var otherwise)) {
            otherwise.addNamed(partitions);
        }
    }
}
