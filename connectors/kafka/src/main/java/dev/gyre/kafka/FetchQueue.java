package dev.gyre.kafka;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** What a {@link ConsumerThread} has read of a partition, and the partition's worker has yet to take: between the two threads. */
final class FetchQueue {
    /** What may wait of a partition before it is paused: what a broker sends of one in some answers, so that a worker need not wait for the next. */
    private static final long MAX_BYTES = 4 << 20;

    /** From here on it is read on. */
    private static final long FEW_BYTES = MAX_BYTES / 2;

    private final TopicPartition partition;
    private final ConcurrentLinkedQueue<FetchedBatch> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private volatile long begin;
    private volatile boolean isPaused;
    private volatile @Nullable RuntimeException failure;

    /** @param from the offset at which to begin; below zero: where the source's {@link Start} is */
    FetchQueue(TopicPartition partition, long from) {
        this.partition = partition;
        this.begin = from;
    }

    TopicPartition partition() {
        return partition;
    }

    /** The offset of the first record, as far as it is known; else below zero. */
    long begin() {
        return begin;
    }

    void begins(long offset) {
        begin = offset;
    }

    void add(FetchedBatch some) {
        bytes.addAndGet(some.bytes());
        waiting.add(some);
    }

    /** Whether more is not to be read for now: until enough was taken, or for good. */
    boolean isFull() {
        isPaused = failure != null || bytes.get() > (isPaused ? FEW_BYTES : MAX_BYTES);
        return isPaused;
    }

    /** The partition cannot be read on. */
    void fail(RuntimeException why) {
        failure = why;
    }

    boolean isReady() {
        return !waiting.isEmpty() || failure != null;
    }

    /**
     * What comes next, if something is there.
     *
     * @param onRoom is run when a partition that was full can be read on
     * @throws RuntimeException when there will not be more, for a reason
     */
    @Nullable FetchedBatch take(Runnable onRoom) {
        var next = waiting.poll();
        if (next != null) {
            long left = bytes.addAndGet(-next.bytes());
            if (isPaused && left <= FEW_BYTES) {
                onRoom.run();
            }
            return next;
        }
        var why = failure;
        if (why != null) {
            throw why;
        }
        return null;
    }
}
