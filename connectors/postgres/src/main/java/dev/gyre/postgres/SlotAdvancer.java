package dev.gyre.postgres;

import dev.gyre.stream.connector.BackgroundThread;
import java.sql.SQLException;
import java.time.Duration;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/**
 * Advances a slot to the position that the job has committed, without making the source a synchronous standby.
 *
 * <p>The server counts a stream as a synchronous standby if {@code synchronous_standby_names} matches its name, and its last
 * status has a flush position ({@code SyncRepGetCandidateStandbys} in {@code syncrep.c}). Commits would then wait for the job's
 * snapshots instead of for a real standby. No name escapes a {@code *}, so the status of the stream has no flush position.
 *
 * <p>The same field advances the slot. If the setting does not match, the position is sent and withdrawn at once, because the
 * setting may change at any time. If it matches, the stream is interrupted now and then, and the free slot is advanced by SQL.
 */
final class SlotAdvancer {
    /** The least time between two interruptions. The server can seldom release log more often than every 15 seconds. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /**
     * How many times as long as the last interruption the stream runs before the next. The server reads all log that the slot
     * retains again, which is much while a transaction stays open.
     */
    private static final int STREAMING_RATIO = 10;

    private final Slot slot;
    private final Feed feed;

    /** The last position that was sent, or that {@link #isPending}. */
    private long lastLsn;

    /** Whether the slot can reach {@link #lastLsn} only by an interruption. */
    private boolean isPending;

    private long dueNanos = System.nanoTime();

    /** Whether the server may still be reading the log before {@link #interruptedLsn} again. */
    private boolean isResuming;

    private long interruptedLsn;
    private long interruptedNanos;

    SlotAdvancer(Slot slot, Feed feed) {
        this.slot = slot;
        this.feed = feed;
    }

    /** Sends the committed position through the stream, if it is new and the server cannot take it for that of a standby. */
    void confirm(PGReplicationStream stream) throws SQLException {
        long committed = feed.confirmable();
        if (committed > lastLsn) {
            lastLsn = committed;
            isPending = slot.mayBeSynchronous();
            if (!isPending) {
                stream.setFlushedLSN(LogSequenceNumber.valueOf(committed));
                stream.forceUpdateStatus();
                stream.setFlushedLSN(LogSequenceNumber.INVALID_LSN);
                stream.forceUpdateStatus();
            }
        }
    }

    /** Returns whether the caller should close the stream and call {@link #advance}. It must ask between all transactions. */
    boolean needsInterruption() {
        long lsn = feed.position().lsn();
        if (isResuming && (lsn > interruptedLsn || lsn >= feed.endLsn)) {
            isResuming = false;
            long now = System.nanoTime();
            dueNanos = now + Math.max(INTERVAL.toNanos(), STREAMING_RATIO * (now - interruptedNanos));
        }
        return isPending && !isResuming && System.nanoTime() - dueNanos >= 0;
    }

    /** Advances the slot after its stream has been closed. */
    void advance(BackgroundThread self) throws SQLException, InterruptedException {
        isPending = false;
        isResuming = true;
        interruptedLsn = feed.position().lsn();
        interruptedNanos = System.nanoTime();
        slot.awaitRelease(self);
        slot.advance(lastLsn);
    }
}
