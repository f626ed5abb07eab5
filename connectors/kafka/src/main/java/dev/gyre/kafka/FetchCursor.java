package dev.gyre.kafka;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;

/**
 * The consumer's progress in one partition, from one origin on. It passes polled records to the partition's queue as
 * far as that has room, and holds the rest, the <em>surplus</em>. It is confined to the {@link ConsumerThread}.
 *
 * <p>At its origin and after an outage, it first <em>verifies</em> the position: the consumer fetches the {@link LastRecord}
 * again, and then returns to the position, which the leader validates by its epoch. What interceptors
 * return is not what the log holds, so with them only the epoch is checked.
 */
final class FetchCursor {
    /** After how long without a sign of the leader there may have been a restore. No broker restarts faster. */
    private static final long OUTAGE_NANOS = 2 * PartitionMonitor.INTERVAL.toNanos();

    private final PartitionFeed feed;
    private final Position.At origin;
    private final IsolationLevel isolation;
    private final boolean isIntercepted;
    /** The position after the last queued record. */
    private Position.At queued;

    private List<ConsumerRecord<byte[], byte[]>> surplus = List.of();
    /** The consumer's position after the surplus. */
    private Position.At fetched;

    /** The record that the consumer is fetching again. */
    private Optional<LastRecord> toVerify;

    private long polledNanos = System.nanoTime();
    private boolean isParked;
    private boolean isOutOfRange;

    /** Creates a cursor, and moves the reader's position to {@code origin} once it has emitted what is queued. */
    FetchCursor(PartitionFeed feed, Position.At origin, ClientProperties properties) {
        this.feed = feed;
        this.origin = origin;
        this.queued = origin;
        this.fetched = origin;
        this.isolation = properties.isolation();
        this.isIntercepted = properties.hasInterceptors();
        this.toVerify = isIntercepted ? Optional.empty() : origin.last();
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

    /** Returns where the consumer must seek to continue. */
    OffsetAndMetadata target() {
        return toVerify.map(last -> new OffsetAndMetadata(last.offset())).orElseGet(fetched::toKafka);
    }

    boolean isVerifying() {
        return toVerify.isPresent();
    }

    /**
     * Begins a verification if neither the consumer nor the monitor has heard from the leader for a while, because the
     * consumer reconnects without notice. Returns whether the {@link #target} has changed.
     */
    boolean verifyAfterOutage(long nowNanos) {
        if (isVerifying() || nowNanos - polledNanos < OUTAGE_NANOS || feed.silentNanos() < OUTAGE_NANOS) {
            return false;
        }
        toVerify = isIntercepted ? Optional.empty() : fetched.last();
        return isVerifying();
    }

    /**
     * Ends a verification, and stops the cursor if the log has been replaced.
     *
     * @param records what a poll has returned from the {@link #target} on. A record that is gone proves nothing
     */
    void verify(List<ConsumerRecord<byte[], byte[]>> records) {
        var last = toVerify.orElseThrow();
        toVerify = Optional.empty();
        polledNanos = System.nanoTime();
        records.stream()
                .takeWhile(record -> record.offset() < fetched.offset())
                .filter(record -> last.isContradictedBy(record, isolation))
                .findFirst()
                .ifPresent(other -> stopOutOfRange(
                        fetched.offset(),
                        Optional.of("offset " + other.offset() + " now holds another record than when the job read it,"
                                + " as after an unclean leader election or a restore from a backup")));
    }

    /** Returns whether the consumer should fetch from this partition. A parked one is resumed if its queue has room. */
    boolean isWanted() {
        isParked = isParked && feed.queue().room() == 0;
        return !isParked && !isOutOfRange && !feed.isMissing() && !fetched.isAtEnd();
    }

    /** Accepts the result of a poll, after which the consumer is at {@code next}. There must be no surplus. */
    void accept(List<ConsumerRecord<byte[], byte[]>> records, OffsetAndMetadata next) {
        polledNanos = System.nanoTime();
        int count = records.size();
        while (count > 0 && records.get(count - 1).offset() >= origin.end()) {
            count--;
        }
        surplus = count == records.size() ? records : records.subList(0, count);
        long gap = firstOffsetNotIn(surplus, fetched.offset());
        fetched = (count == 0 ? fetched : fetched.after(surplus.getLast()))
                .withOffset(Math.min(next.offset(), origin.end()), next.leaderEpoch());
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
            add(batch, isAll ? fetched : queued.after(batch.getLast()), bytes);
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

    boolean isOutOfRange() {
        return isOutOfRange;
    }

    /** Stops at an offset that the partition lacks or has lost, until the monitor sets a new origin. */
    void stopOutOfRange(long offset, Optional<String> loss) {
        isOutOfRange = true;
        feed.setOutOfRange(origin, offset, loss);
    }
}
