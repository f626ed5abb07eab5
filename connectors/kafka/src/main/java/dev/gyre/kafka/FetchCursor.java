package dev.gyre.kafka;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * The consumer's progress in one partition, from one origin on. It passes polled records to the partition's queue as
 * far as that has room, and holds the rest, the <em>surplus</em>. It is confined to the {@link ConsumerThread}.
 *
 * <p>At its origin and after an outage, it first <em>verifies</em> the position: the consumer fetches the {@link LastRecord}
 * again, or for the first time if the position has none. It then returns to the position, which the leader validates by
 * its epoch.
 */
final class FetchCursor {
    /** How far before a position its last record is looked for. The marker of a transaction may lie in between. */
    private static final int LOOKBACK = 2;

    /** After how long without a sign of the leader there may have been a restore, which takes longer than this. */
    private static final long OUTAGE_NANOS = 2 * PartitionMonitor.INTERVAL.toNanos();

    private static final String CAUSES = ", as after an unclean leader election or a restore from a backup";

    private final PartitionFeed feed;
    private final Position.At origin;
    private final LogView view;
    /** The position after the last queued record. */
    private Position.At queued;

    private List<ConsumerRecord<byte[], byte[]>> surplus = List.of();
    /** The consumer's position after the surplus. */
    private Position.At fetched;

    private boolean isVerifying;
    private long polledNanos = System.nanoTime();
    private boolean isParked;
    private boolean isStopped;

    /** Creates a cursor, and moves the reader's position to {@code origin} once it has emitted what is queued. */
    FetchCursor(PartitionFeed feed, Position.At origin, LogView view) {
        this.feed = feed;
        this.origin = origin;
        this.queued = origin;
        this.fetched = origin;
        this.view = view;
        this.isVerifying = canVerify();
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

    /** Returns where the consumer must seek to continue. */
    OffsetAndMetadata target() {
        return isVerifying
                ? new OffsetAndMetadata(
                        fetched.last().map(LastRecord::offset).orElse(Math.max(0, fetched.offset() - LOOKBACK)))
                : fetched.toKafka();
    }

    boolean isVerifying() {
        return isVerifying;
    }

    private boolean canVerify() {
        return !view.isIntercepted() && fetched.offset() > 0;
    }

    /**
     * Begins a verification if neither the consumer nor the monitor has heard from the leader for a while, because the
     * consumer reconnects without notice. Returns whether the {@link #target} has changed.
     */
    boolean verifyAfterOutage(long nowNanos) {
        if (isVerifying || nowNanos - polledNanos < OUTAGE_NANOS || feed.silentNanos() < OUTAGE_NANOS) {
            return false;
        }
        isVerifying = canVerify();
        return isVerifying;
    }

    /** Ends a verification without a result, because the log does not have the {@link #target}. */
    void endVerification() {
        isVerifying = false;
        polledNanos = System.nanoTime();
    }

    /**
     * Ends a verification, and stops the cursor if the log has changed.
     *
     * @param records what a poll has returned from the {@link #target} up to the offset {@code next}
     */
    void verify(List<ConsumerRecord<byte[], byte[]>> records, long next) {
        endVerification();
        var found = records.stream()
                .takeWhile(record -> record.offset() < fetched.offset())
                .reduce((earlier, later) -> later)
                .flatMap(view::identify);
        var expected = fetched.last();
        if (expected.isEmpty()) {
            if (found.isPresent() && next >= fetched.offset()) {
                fetched = fetched.withLast(found);
                add(List.of(), fetched, 0);
            }
        } else if (found.isEmpty()) {
            var loss = "the record that the job has read at offset "
                    + expected.get().offset() + " is gone" + CAUSES;
            stop(new Stop(fetched.offset(), Optional.of(loss), Optional.of(fetched.withLast(Optional.empty()))));
        } else if (!found.equals(expected)) {
            var loss = "offset " + found.get().offset() + " now holds another record" + CAUSES;
            stop(new Stop(fetched.offset(), Optional.of(loss)));
        }
    }

    /** Returns whether the consumer should fetch from this partition. A parked one is resumed if its queue has room. */
    boolean isWanted() {
        isParked = isParked && feed.queue().room() == 0;
        return !isParked && !isStopped && !feed.isMissing() && !fetched.isAtEnd();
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
        fetched = fetched.withOffset(Math.min(next.offset(), origin.end()), next.leaderEpoch())
                .withLast(count == 0 ? fetched.last() : view.identify(surplus.getLast()));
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
            add(batch, isAll ? fetched : after(batch.getLast()), bytes);
            surplus = isAll ? List.of() : surplus.subList(count, surplus.size());
        }
        return true;
    }

    private Position.At after(ConsumerRecord<byte[], byte[]> record) {
        return queued.withOffset(record.offset() + 1, record.leaderEpoch()).withLast(view.identify(record));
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
        isVerifying &= canVerify();
        isParked = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Stops until the monitor sets a new origin. */
    void stop(Stop reason) {
        isStopped = true;
        feed.stopped(origin, reason);
    }
}
