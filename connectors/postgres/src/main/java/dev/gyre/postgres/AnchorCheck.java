package dev.gyre.postgres;

import dev.gyre.stream.connector.BackgroundThread;
import java.sql.SQLException;
import java.time.Duration;

/**
 * The proof that the server's log is the one that a position refers to. It reads the log again from the position's {@link Anchor},
 * and expects that transaction, and no other change before the position.
 *
 * <p>The log before the slot cannot be read, and needs no proof: a slot is on the same disk as the log, and is only advanced to
 * positions that the job has read.
 */
final class AnchorCheck {
    private static final Duration POLL = Duration.ofMillis(2);

    private final Slot slot;
    private final Feed feed;
    private final Anchor anchor;
    private final long lsn;

    /** Whether the anchor is yet to be found. */
    private boolean isMissing;

    /** The position of the commit of the current transaction, or 0 between transactions. */
    private long commitLsn;

    /** The position before which all commits have been seen. */
    private long reached;

    AnchorCheck(Slot slot, Feed feed, Anchor anchor) {
        this.slot = slot;
        this.feed = feed;
        this.anchor = anchor;
        this.lsn = feed.position().lsn();
    }

    /** Throws a {@linkplain Capture#loss loss} if the log was replaced. It returns early if {@code self} is closed. */
    void run(BackgroundThread self) throws SQLException, InterruptedException {
        var range = slot.range();
        isMissing = range.confirmed() <= anchor.first();
        reached = Math.max(range.confirmed(), anchor.first());
        long searchEnd = Math.min(anchor.last() + 1, range.end());
        if (!isDone(searchEnd)) {
            read(searchEnd, self);
            slot.awaitRelease(self);
        }
        if (isMissing && !self.isClosed()) {
            throw replaced("lacks a transaction that the job has read");
        }
    }

    private boolean isDone(long searchEnd) {
        return reached >= (isMissing ? searchEnd : lsn);
    }

    private void read(long searchEnd, BackgroundThread self) throws SQLException, InterruptedException {
        try (var replication = slot.capture().connectForReplication()) {
            feed.position().history().require(replication);
            var stream = slot.stream(replication, reached, slot.canSendMessages());
            while (!self.isClosed() && !isDone(searchEnd)) {
                feed.measureIfDue(slot);
                var message = stream.readPending();
                if (message != null) {
                    examine(LogEntry.parse(message));
                } else {
                    if (commitLsn == 0) {
                        reached = Math.max(reached, stream.getLastReceiveLSN().asLong());
                    }
                    self.pause(POLL);
                }
            }
        }
    }

    private void examine(LogEntry entry) {
        if (entry instanceof LogEntry.Begin begin) {
            isMissing &= !anchor.matches(begin);
            commitLsn = begin.commitLsn();
            reached = commitLsn;
        } else if (entry instanceof LogEntry.Commit(long end)) {
            commitLsn = 0;
            reached = end;
        } else if ((entry instanceof LogEntry.Row || entry instanceof LogEntry.Truncate) && commitLsn > anchor.last()) {
            throw replaced("has changes at a position where the job has read none");
        }
    }

    private RuntimeException replaced(String evidence) {
        return slot.capture()
                .loss("the server's log " + evidence + ", as after the server was reset to a copy of its disk");
    }
}
