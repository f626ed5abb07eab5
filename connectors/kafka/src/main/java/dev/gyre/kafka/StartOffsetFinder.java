package dev.gyre.kafka;

import dev.gyre.stream.api.PermanentFailure;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the offset from which a partition is read that has no position, or whose position is gone. For the thread of a {@link ConsumerThread}.
 *
 * @param start for partitions without a position
 * @param ifGone for those whose position is gone; absent: that is an error
 */
record StartOffsetFinder(Start start, Optional<Start> ifGone) {
    private static final Logger log = LoggerFactory.getLogger(StartOffsetFinder.class);

    /**
     * The position of a partition of which the offset is not found yet: below zero, and not the same for a start by time, so that a job which goes on from there leaves nothing out.
     */
    static long unknown(Start start) {
        return start.place() instanceof Start.Place.Time(var time) ? -1 - time.toEpochMilli() : -1;
    }

    /** @param unknown as {@link #unknown} gave it, maybe in another run of the program */
    long find(Consumer<?, ?> consumer, TopicPartition partition, long unknown) {
        return unknown == -1 ? find(consumer, partition, start) : findTime(consumer, partition, -1 - unknown);
    }

    private static long find(Consumer<?, ?> consumer, TopicPartition partition, Start from) {
        return switch (from.place()) {
            case Start.Place.Earliest earliest -> first(consumer, partition);
            case Start.Place.Time(var time) -> findTime(consumer, partition, time.toEpochMilli());
            case Start.Place.Committed(var otherwise) -> {
                var committed =
                        undisturbed(() -> consumer.committed(Set.of(partition)).get(partition));
                yield committed == null ? find(consumer, partition, otherwise) : committed.offset();
            }
        };
    }

    private static long findTime(Consumer<?, ?> consumer, TopicPartition partition, long millis) {
        var found = undisturbed(
                () -> consumer.offsetsForTimes(Map.of(partition, millis)).get(partition));
        return found == null ? end(consumer, partition) : found.offset();
    }

    private static long first(Consumer<?, ?> consumer, TopicPartition partition) {
        return undisturbed(() -> consumer.beginningOffsets(Set.of(partition)).get(partition));
    }

    private static long end(Consumer<?, ?> consumer, TopicPartition partition) {
        return undisturbed(() -> consumer.endOffsets(Set.of(partition)).get(partition));
    }

    /**
     * Where to go on when an offset is not there.
     *
     * @throws PermanentFailure when nobody has said: records would be left out, or read twice, without a word
     */
    long findInstead(Consumer<?, ?> consumer, TopicPartition partition, long wanted) {
        long first = first(consumer, partition);
        long end = end(consumer, partition);
        var there = "the partition has offsets from " + first + " to " + end;
        if (ifGone.isEmpty()) {
            var why = wanted < first
                    ? "what was between is deleted, by its age or size"
                    : "the topic was made anew, or has lost records";
            throw new PermanentFailure(
                    partition.toString(),
                    "cannot be read on from offset " + wanted + ", as " + there + ": " + why
                            + ". To read it all the same, start the job with ifGone(Start.earliest()) at its source, or another start");
        }
        long instead = find(consumer, partition, ifGone.get());
        log.warn(
                "{} cannot be read on from offset {}, as {}: it is read from {}, as ifGone says",
                partition,
                wanted,
                there,
                instead);
        return instead;
    }

    /** Asks again if somebody has woken the consumer meanwhile: that was meant for {@link Consumer#poll}, and is looked at next in any case. */
    static <R> R undisturbed(Supplier<R> question) {
        while (true) {
            try {
                return question.get();
            } catch (WakeupException e) {
                log.trace("asked again", e);
            }
        }
    }
}
