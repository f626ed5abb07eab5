package dev.gyre.kafka;

import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * The consumer's progress in one partition, from one origin on. It passes polled records to the partition's queue as
 * far as that has room, and holds the rest, the <em>surplus</em>. It is confined to the {@link ConsumerThread}.
 */
final class FetchCursor {
    private final PartitionFeed feed;
    private final Position.At origin;
    /** The position after the last queued record. */
    private Position.At queued;

    private List<ConsumerRecord<byte[], byte[]>> surplus = List.of();
    /** The consumer's position after the surplus. */
    private Position.At fetched;

    private boolean isParked;
    private boolean isOutOfRange;

    /** Creates a cursor, and moves the reader's position to {@code origin} once it has emitted what is queued. */
    FetchCursor(PartitionFeed feed, Position.At origin) {
        this.feed = feed;
        this.origin = origin;
        this.queued = origin;
        this.fetched = origin;
        feed.queue().add(new FetchedBatch(List.of(), origin), 0);
    }

    PartitionFeed feed() {
        return feed;
    }

    /** Returns whether the monitor has not moved the partition's origin since this cursor was created. */
    boolean isCurrent() {
        return feed.hasOrigin(origin);
    }

    /** Returns the offset from which to fetch. */
    long fetchedOffset() {
        return fetched.offset();
    }

    Position.At fetched() {
        return fetched;
    }

    /** Returns whether the consumer should fetch from this partition. A parked one is resumed if its queue has room. */
    boolean isWanted() {
        isParked = isParked && feed.queue().room() == 0;
        return !isParked && !isOutOfRange && !feed.isMissing() && !fetched.isAtEnd();
    }

    /** Accepts the result of a poll, after which the consumer is at {@code next}. There must be no surplus. */
    void accept(List<ConsumerRecord<byte[], byte[]>> records, OffsetAndMetadata next) {
        int count = records.size();
        while (count > 0 && records.get(count - 1).offset() >= origin.end()) {
            count--;
        }
        surplus = count == records.size() ? records : records.subList(0, count);
        long gap = firstOffsetNotIn(surplus, fetched.offset());
        fetched = fetched.withOffset(Math.min(next.offset(), origin.end()), next.leaderEpoch());
        if (gap < fetched.offset()) {
            feed.tombstones().skipped(gap);
        }
        if (count == 0 && fetched.offset() > queued.offset()) {
            add(List.of(), fetched, 0);
        }
    }

    private static long firstOffsetNotIn(List<ConsumerRecord<byte[], byte[]>> records, long from) {
        int count = 0;
        while (count < records.size() && records.get(count).offset() == from + count) {
            count++;
        }
        return from + count;
    }

    /** Queues as much of the surplus as there is room for, and returns whether that was all. */
    boolean offer() {
        while (!surplus.isEmpty()) {
            long room = feed.queue().room();
            if (room == 0) {
                return false;
            }
            long bytes = FetchedBatch.bytes(surplus.getFirst());
            int count = 1;
            for (; count < surplus.size(); count++) {
                long more = FetchedBatch.bytes(surplus.get(count));
                if (bytes + more > room) {
                    break;
                }
                bytes += more;
            }
            boolean isAll = count == surplus.size();
            // A copy, because a view would keep all records of the poll in memory.
            var batch = List.copyOf(surplus.subList(0, count));
            var last = batch.getLast();
            add(batch, isAll ? fetched : queued.withOffset(last.offset() + 1, last.leaderEpoch()), bytes);
            surplus = isAll ? List.of() : surplus.subList(count, surplus.size());
        }
        return true;
    }

    private void add(List<ConsumerRecord<byte[], byte[]>> records, Position.At next, long bytes) {
        queued = next;
        feed.queue().add(new FetchedBatch(records, queued), bytes);
    }

    boolean isParked() {
        return isParked;
    }

    /** Drops the surplus, which is fetched again when the queue has room. */
    void park() {
        surplus = List.of();
        fetched = queued;
        isParked = true;
    }

    /** Stops at an offset that the partition lacks or has lost, until the monitor sets a new origin. */
    void stopOutOfRange(long offset, OptionalLong truncatedAt) {
        isOutOfRange = true;
        feed.setOutOfRange(origin, offset, truncatedAt);
    }
}
