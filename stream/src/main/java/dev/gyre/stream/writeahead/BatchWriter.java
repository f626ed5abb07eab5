package dev.gyre.stream.writeahead;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.SinkEnvironment;
import java.util.List;
import java.util.Optional;

/**
 * Writes batches exactly once, by continuing from the mark of the writer that prepared them. The methods that write block, and
 * are called on one thread.
 *
 * <p>The mark after a whole batch is the batch's number. A batch with refused records, or one that is too
 * {@linkplain TransactionSize large}, takes several transactions, and the mark between them has the number in its upper half and the count of finished records in its lower half.
 */
final class BatchWriter<R> {
    private final Destination<R> destination;
    private final RefusalHandler<R> refusals;
    private final SinkEnvironment environment;
    private final Optional<TransactionSize> size;
    /** This writer's own mark. Only a successor can change it behind this writer's back. */
    private long ownMark;

    /** The mark of the batch that is being written. */
    private long mark;

    private volatile boolean mayHaveGaps;

    BatchWriter(Destination<R> destination, RefusalHandler<R> refusals, SinkEnvironment environment) {
        this.environment = environment;
        this.destination = destination;
        this.refusals = refusals;
        this.size = destination.transactionTimeout().map(TransactionSize::new);
    }

    /** Notes that batches from a connector's earlier format follow, whose numbers need not be consecutive. */
    void allowGaps() {
        mayHaveGaps = true;
    }

    /** Returns whether a batch of another writer has been written completely, without disturbing that writer. */
    boolean isWritten(StoredBatch batch) {
        return covers(destination.mark(batch), batch);
    }

    /** Fails unless the destination still has a batch that it has confirmed. */
    void verify(StoredBatch batch) {
        mark = destination.mark(batch);
        if (!covers(mark, batch)) {
            throw lost(batch, batch.number());
        }
    }

    /**
     * Writes those records of a batch that have not been written yet.
     *
     * @param isFromSavepoint whether the destination may be another one than that of the earlier batches
     */
    void write(StoredBatch batch, boolean isFromSavepoint) {
        boolean isOwn = batch.writer().equals(destination.writer());
        if (!isOwn && isWritten(batch)) {
            return;
        }
        mark = isOwn ? ownMark : destination.takeOver(batch);
        if (!isOwn) {
            destination.finding().ifPresent(environment::checkResult);
            size.ifPresent(TransactionSize::inherited);
        }
        boolean mayLackMark = isFromSavepoint || !destination.keepsMarks();
        if ((mark != 0 || !mayLackMark) && !mayHaveGaps && order(mark) < order(batch.number() - 1)) {
            throw lost(batch, batch.number() - 1);
        }
        while (!covers(mark, batch) && !writeRest(batch)) {
            long expected = mark;
            mark = destination.takeOver(batch);
            if (mark == expected) {
                throw new IllegalStateException(
                        batch + " was rejected for another mark than " + expected + ", but that is the mark");
            }
            if (order(mark) < order(expected)) {
                throw lost(batch, expected);
            }
        }
        if (isOwn) {
            ownMark = mark;
        }
    }

    /** Returns a number that rises with the progress that a mark records. */
    private static long order(long mark) {
        return mark >>> Integer.SIZE == 0 ? (mark + 1) << Integer.SIZE : mark;
    }

    private PermanentFailure lost(StoredBatch batch, long confirmed) {
        return new PermanentFailure(
                batch.target(),
                "has lost records that it had confirmed, as after a crash, a failover or the restore of a backup: the mark of writer "
                        + batch.writer() + " was " + confirmed + ", and is " + mark
                        + " now. The job no longer has them. Start again from a savepoint that is older than the loss, or accept it by setting that mark to "
                        + confirmed);
    }

    /** Writes the records after the mark. Returns false if another writer has moved the mark meanwhile. */
    private boolean writeRest(StoredBatch batch) {
        var records = new DecodedRecords<>(batch, destination);
        do {
            int done = mark >>> Integer.SIZE == batch.number() ? (int) mark : 0;
            int count = Math.min(
                    batch.records() - done,
                    size.map(limit -> limit.records(batch)).orElse(Integer.MAX_VALUE));
            long startNanos = System.nanoTime();
            if (!refusals.write(
                    batch.writer() + "/" + batch.number(),
                    batch.target(),
                    records.subList(0, done + count),
                    done,
                    (some, deadLetters, end) -> commit(batch, some, deadLetters, end))) {
                return false;
            }
            size.ifPresent(limit -> limit.committed(batch, count, System.nanoTime() - startNanos));
        } while (!covers(mark, batch));
        return true;
    }

    private boolean commit(StoredBatch batch, List<R> records, List<RefusedRecord<R>> deadLetters, int end) {
        long next = end == batch.records() ? batch.number() : batch.number() << Integer.SIZE | end;
        boolean isCommitted = destination.commit(new Transaction<>(batch, mark, next, records, deadLetters));
        if (isCommitted) {
            mark = next;
        }
        return isCommitted;
    }

    private static boolean covers(long mark, StoredBatch batch) {
        long unfinished = mark >>> Integer.SIZE;
        return unfinished == 0 ? mark >= batch.number() : unfinished > batch.number();
    }
}
