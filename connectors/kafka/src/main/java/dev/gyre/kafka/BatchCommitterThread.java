package dev.gyre.kafka;

import dev.gyre.stream.api.PermanentFailure;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the batches of committed snapshots, one after the other, on a thread of its own: a transaction takes some milliseconds, or as long as a broker is away, and no worker is to wait for that.
 *
 * <p>First come those that other lives of writers have left. Each batch is in the {@link LedgeredBatchProducer} of the life that has prepared it, so it is written once, whoever tries.
 */
final class BatchCommitterThread {
    private static final Logger log = LoggerFactory.getLogger(BatchCommitterThread.class);

    /** How often a quiet writer renews its mark, which brokers keep for a week if nobody has told them otherwise. */
    private static final long REMARK_HOURS = 6;

    /** How long a worker that ends waits from when a batch was due: a job that is suspended shows what it has done, unless brokers are away. */
    private static final long PATIENCE_NANOS = 5_000_000_000L;

    /** How long it waits for connections to end. */
    private static final long GOODBYE_NANOS = 1_000_000_000L;

    /** Behind the last batch; no other has less than no records. */
    private static final SnapshotRecordBatch END = new SnapshotRecordBatch("", 0, "", -1, List.of());

    private final ClientProperties brokers;
    private final String topic;
    private final String name;
    private final Unknown unknown;
    /** Bounded by the writer, which takes no more records while much is due. */
    private final LinkedBlockingQueue<SnapshotRecordBatch> due = new LinkedBlockingQueue<>();

    private final AtomicInteger unwritten = new AtomicInteger();
    private final Thread thread;
    private volatile boolean isOpen;
    private volatile @Nullable RuntimeException failure;
    private long dueNanos;

    /** For the thread alone: that of this life, and the last of another that was used. */
    private @Nullable LedgeredBatchProducer own;

    private @Nullable LedgeredBatchProducer other;

    /**
     * A committer that begins at once.
     *
     * @param name of the ledger of this life
     * @param left what others had prepared, of a snapshot that is committed
     */
    BatchCommitterThread(
            ClientProperties brokers,
            String topic,
            String name,
            Unknown unknown,
            Collection<SnapshotRecordBatch> left) {
        this.brokers = brokers;
        this.topic = topic;
        this.name = name;
        this.unknown = unknown;
        write(left);
        this.thread = Thread.ofPlatform().name("gyre-kafka-committer").daemon().start(this::run);
    }

    /** Has batches written that belong to a committed snapshot. */
    void write(Collection<SnapshotRecordBatch> batches) {
        dueNanos = System.nanoTime();
        unwritten.addAndGet(batches.size());
        due.addAll(batches);
    }

    /** Whether this life has a ledger by now: nothing is to be prepared before. */
    boolean isOpen() {
        check();
        return isOpen;
    }

    /** Whether all that was due is written. */
    boolean isDone() {
        check();
        return unwritten.get() == 0;
    }

    private void check() {
        var why = failure;
        if (why != null) {
            throw why;
        }
    }

    private void run() {
        try {
            while (unwritten.get() > 0) {
                write(due.take());
            }
            own = LedgeredBatchProducer.begin(name, brokers, topic);
            isOpen = true;
            while (goesOn(own)) {
                log.trace("{} has written batches up to {}", name, own.mark());
            }
        } catch (InterruptedException | InterruptException e) {
            log.debug("{} ends, and leaves {} batches to whoever goes on", name, unwritten, e);
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            boolean unused = Thread.interrupted(); // else nothing could be closed
            close(own);
            close(other);
        }
    }

    /** Does what is due next. Whether there will be more. */
    private boolean goesOn(LedgeredBatchProducer mine) throws InterruptedException {
        var next = due.poll(REMARK_HOURS, TimeUnit.HOURS);
        if (next == null) {
            mine.remark(mine.mark().orElseThrow());
        } else if (next.records() >= 0) {
            write(next);
        }
        return next == null || next.records() >= 0;
    }

    private static void close(@Nullable LedgeredBatchProducer ledger) {
        if (ledger != null) {
            ledger.close();
        }
    }

    private void write(SnapshotRecordBatch batch) {
        var ledger = ledger(batch);
        if (ledger.mark().isEmpty() && isLeftOut(batch)) {
            ledger.remark(batch.number());
        }
        if (ledger.mark().orElse(-1) < batch.number()) {
            ledger.write(batch);
        }
        unwritten.decrementAndGet();
    }

    private LedgeredBatchProducer ledger(SnapshotRecordBatch batch) {
        if (own != null && own.name().equals(batch.ledger())) {
            return own;
        }
        if (other == null || !other.name().equals(batch.ledger())) {
            close(other);
            other = null;
            other = batch.ledger().isEmpty() // of a sink that wrote at once until now
                    ? LedgeredBatchProducer.begin(name + "-" + Uuid.randomUuid(), brokers, batch.topic())
                    : LedgeredBatchProducer.resume(batch.ledger(), brokers, batch.topic());
        }
        return other;
    }

    private boolean isLeftOut(SnapshotRecordBatch batch) {
        if (unknown == Unknown.REFUSE) {
            throw new PermanentFailure(
                    "topic " + batch.topic(),
                    "may have " + batch.records()
                            + " records of the snapshot that the job goes on from, or may not: the offset of group \""
                            + batch.ledger()
                            + "\", which told, was deleted by the brokers. Look at the end of the topic, and start the job with ifUnknown(Unknown.LEAVE_OUT) at its sink if they are there, else with ifUnknown(Unknown.WRITE)");
        }
        log.warn("{} records for topic {} may be written or not: {}", batch.records(), batch.topic(), unknown);
        return unknown == Unknown.LEAVE_OUT;
    }

    /** Ends when all is written that is due, or it takes too long. */
    void close() {
        due.add(END);
        long waitNanos = unwritten.get() == 0 ? GOODBYE_NANOS : dueNanos + PATIENCE_NANOS - System.nanoTime();
        try {
            TimeUnit.NANOSECONDS.timedJoin(thread, waitNanos); // not at all if the time is over
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
