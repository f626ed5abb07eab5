package dev.gyre.postgres;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.connector.BackgroundThread;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The task of a reader's background thread. It loads the table, follows the log, and reconnects after an outage. */
record ChangeFetcher<T>(Capture<T> capture, Feed<T> feed, Setup setup) implements BackgroundThread.Task {
    private static final Logger log = LoggerFactory.getLogger(ChangeFetcher.class);

    /** The beginnings of the SQLSTATEs that no retry ends: unsupported, data, login, database, syntax or rights, configuration. */
    private static final List<String> PERMANENT_STATES = List.of("0A", "22", "28", "3D", "42", "55000");

    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration POLL = Duration.ofMillis(5);

    /** The time between two checks of the slot. Each also tells the server that this client is alive. */
    private static final Duration CHECK = Duration.ofSeconds(1);

    /** The amount of log from which a slot is reported. */
    private static final long MUCH_LOG_BYTES = 1L << 30;

    @Override
    public void run(BackgroundThread self) throws InterruptedException {
        while (!self.isClosed()) {
            try {
                connectAndRead(self);
            } catch (SQLException e) {
                var state = Objects.requireNonNullElse(e.getSQLState(), "");
                if (PERMANENT_STATES.stream().anyMatch(state::startsWith)) {
                    throw capture.failure(
                            "cannot be read through the replication slot " + capture.slot() + ": " + e.getMessage(), e);
                }
                log.debug("{} cannot be read", capture, e);
                feed.flush();
                feed.outage = capture + " cannot be read at the moment: " + e.getMessage();
                feed.status = ReadStatus.UNREACHABLE;
                self.pause(RETRY);
            }
        }
    }

    private void connectAndRead(BackgroundThread self) throws SQLException, InterruptedException {
        try (var control = capture.connect()) {
            setup.retain(control);
            read(control, self);
        } catch (PermanentFailure e) {
            // The migration that has caused this failure may also have made the publication harmful.
            try (var control = capture.connect()) {
                new Publication(control, capture).keepTableWritable();
            } catch (SQLException unchecked) {
                e.addSuppressed(unchecked);
            }
            throw e;
        }
    }

    private void read(Connection control, BackgroundThread self) throws SQLException, InterruptedException {
        var table = CapturedTable.of(control, capture);
        var slot = new Slot(control, capture);
        var from = feed.position();
        if (from.isStart()) {
            feed.status = ReadStatus.BEHIND;
            if (feed.hasFoundSlot == null) {
                feed.hasFoundSlot = slot.exists();
            }
            if (self.isClosed()) {
                return;
            }
            feed.creatingSinceNanos = OptionalLong.of(System.nanoTime());
            try {
                from = setup.create(control, table);
            } finally {
                feed.creatingSinceNanos = OptionalLong.empty();
            }
        }
        check(slot, from);
        if (capture.hasTruncations() && !feed.position().isStart()) {
            TruncateTrigger.require(control, capture, table);
        }

        if (feed.position().isLoading()) {
            feed.status = ReadStatus.BEHIND;
            new InitialLoad<>(capture, table, control, feed).run(from, self);
            feed.flush();
        }
        if (!self.isClosed() && !feed.position().isLoading()) {
            // Closing the connection frees the slot at once. Closing the stream would read the rest of a transaction.
            try (var replication = capture.connectForReplication()) {
                follow(
                        slot,
                        slot.stream(replication, feed.position().lsn()),
                        new LogDecoder<>(capture, table, control, feed),
                        self);
            }
        }
    }

    private void follow(Slot slot, PGReplicationStream stream, LogDecoder<T> decoder, BackgroundThread self)
            throws SQLException, InterruptedException {
        // The server would silently begin later if another client had just advanced the slot.
        check(slot, feed.position());
        feed.status = ReadStatus.BEHIND;
        long checkedNanos = System.nanoTime();
        while (!self.isClosed()) {
            boolean isDue = System.nanoTime() - checkedNanos >= CHECK.toNanos();
            if (isDue) {
                check(slot, feed.position());
                checkedNanos = System.nanoTime();
            }
            confirm(stream, isDue);

            boolean hasRoom = feed.hasRoom();
            var message = hasRoom ? stream.readPending() : null;
            if (message != null) {
                decoder.decode(message);
                feed.status = ReadStatus.BEHIND;
                continue;
            }
            if (hasRoom) {
                decoder.sentUpTo(stream.getLastReceiveLSN().asLong());
                feed.flush();
                feed.status = feed.position().lsn() >= feed.endLsn ? ReadStatus.CAUGHT_UP : ReadStatus.BEHIND;
            }
            self.pause(POLL);
        }
        confirm(stream, false);
    }

    /** Sends the committed position to the server if it has advanced, or if {@code always} is true. */
    private void confirm(PGReplicationStream stream, boolean always) throws SQLException {
        long committed = feed.committedLsn;
        if (always || committed > stream.getLastFlushedLSN().asLong()) {
            stream.setFlushedLSN(LogSequenceNumber.valueOf(committed));
            stream.forceUpdateStatus();
        }
    }

    /** Fails unless the slot continues at {@code position}, and updates the lag and the warnings. */
    private void check(Slot slot, Position position) throws SQLException {
        var publication = new Publication(slot.control(), capture);
        publication.keepTableWritable();
        var range = slot.rangeFrom(position);
        var origin = publication.origin(CapturedTable.of(slot.control(), capture));
        if (!origin.equals(position.origin())) {
            throw capture.loss(
                    "its server, its primary key or its publication has changed, or it was created again: the job has read "
                            + position.origin() + ", and finds " + origin);
        }
        long kept = range.end() - range.confirmed();
        feed.endLsn = range.end();
        feed.warnings = kept < MUCH_LOG_BYTES
                ? List.of()
                : List.of(OperatorProblem.SLOT_RETAINS_LOG.problem("the replication slot " + capture.slot() + " keeps "
                        + (kept >> 20) + " MiB of the server's log. It advances only with the job's snapshots"));
    }
}
