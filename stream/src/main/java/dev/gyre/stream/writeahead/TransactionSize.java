package dev.gyre.stream.writeahead;

import java.time.Duration;

/**
 * The size of the transactions of a destination that aborts those which take too long. It grows while they are quick, and shrinks
 * when one is slow. The growth is cautious, because a quota lets a burst pass at full speed, and then delays the writer by its
 * whole excess.
 */
final class TransactionSize {
    /** The first transaction fits into the timeout at this many bytes per second. */
    private static final long SLOW_BYTES_PER_SECOND = 16 << 10;

    /** A writer that inherits a batch starts this many times lower, because its predecessor may have timed out. */
    private static final int CAUTION_AFTER_FAILURE = 16;

    /** A transaction should take at most one part in this many of the timeout. */
    private static final int TIMEOUT_SHARE = 8;

    private static final double GROWTH = 1.25;

    private final long goalNanos;
    private double bytes;
    private boolean hasMeasured;

    TransactionSize(Duration timeout) {
        this.goalNanos = timeout.toNanos() / TIMEOUT_SHARE;
        this.bytes = SLOW_BYTES_PER_SECOND * (timeout.toMillis() / 1e3);
    }

    /** Notes that the next transaction is for the batch of an earlier writer. */
    void inherited() {
        if (!hasMeasured) {
            bytes /= CAUTION_AFTER_FAILURE;
            hasMeasured = true;
        }
    }

    /** Returns how many records of a batch the next transaction may have. */
    int records(StoredBatch batch) {
        return Math.clamp((long) (bytes / averageBytes(batch)), 1, Integer.MAX_VALUE);
    }

    private static double averageBytes(StoredBatch batch) {
        return Math.max(1, (double) batch.bytes() / Math.max(1, batch.records()));
    }

    /** Notes how long a transaction with some records of a batch has taken. */
    void committed(StoredBatch batch, int records, long nanos) {
        hasMeasured = true;
        double written = records * averageBytes(batch);
        if (nanos > goalNanos) {
            bytes = Math.min(bytes, written * goalNanos / nanos);
        } else {
            bytes = Math.max(bytes, GROWTH * (written + averageBytes(batch)));
        }
    }
}
