package dev.gyre.postgres;

import dev.gyre.stream.api.ChangeEvent;
import dev.gyre.stream.connector.BackgroundThread;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Follows the transactions in the log, and passes each entry to the decoder of its table. */
final class LogDecoder {
    /** The least time between two boundaries, each of which takes queries. */
    private static final Duration BOUNDARY_INTERVAL = Duration.ofMillis(50);

    /** How long a boundary waits for a commit that waits for a synchronous standby. Meanwhile the server gets no feedback. */
    private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(1);

    private final Catalog catalog;
    private final Feed feed;
    private final BackgroundThread self;
    private final List<TableDecoder> tables = new ArrayList<>();

    /** The decoders by the OID of a table or a partition. The publication may include others. */
    private final Map<Long, TableDecoder> byRelation = new HashMap<>();

    private boolean isInTransaction;
    private long boundaryNanos = System.nanoTime() - BOUNDARY_INTERVAL.toNanos();

    /** The current or the last transaction. It is valid only if {@link #hasTransaction}. */
    private int transaction;

    private boolean hasTransaction;

    /** The message that cannot be decoded until its transaction is visible. */
    private @Nullable ByteBuffer waiting;

    LogDecoder(Capture capture, Catalog catalog, Connection control, Feed feed, BackgroundThread self) {
        this.catalog = catalog;
        this.feed = feed;
        this.self = self;
        for (int i = 0; i < catalog.size(); i++) {
            tables.add(new TableDecoder(capture, catalog, i, control, feed));
        }
    }

    boolean isInTransaction() {
        return isInTransaction;
    }

    /** Returns whether the last message must be {@linkplain #retry decoded again} before the next. */
    boolean isWaiting() {
        return waiting != null;
    }

    /** Decodes a message, or keeps it {@linkplain #isWaiting waiting}. */
    void decode(ByteBuffer message) throws SQLException, InterruptedException {
        if (!tryDecode(message.duplicate())) {
            waiting = message;
            feed.invisibleSinceNanos = OptionalLong.of(System.nanoTime());
        }
    }

    void retry() throws SQLException, InterruptedException {
        if (tryDecode(Objects.requireNonNull(waiting).duplicate())) {
            waiting = null;
            feed.invisibleSinceNanos = OptionalLong.empty();
        }
    }

    /** Returns false, without any output, if the message needs a definition that the catalog does not show yet. */
    private boolean tryDecode(ByteBuffer message) throws SQLException, InterruptedException {
        int bytes = message.remaining();
        switch (LogEntry.parse(message)) {
            case LogEntry.Begin begin -> {
                isInTransaction = true;
                transaction = begin.transaction();
                hasTransaction = true;
                feed.moveTo(feed.position().anchoredAt(Anchor.of(begin)));
                var commit =
                        new ChangeEvent.Commit(Integer.toUnsignedLong(transaction), begin.commitLsn(), begin.time());
                tables.forEach(table -> table.begin(commit));
            }
            case LogEntry.Commit(long end) -> {
                isInTransaction = false;
                feed.moveTo(feed.position().afterCommit(end));
                addBoundaryIfDue();
            }
            case LogEntry.Relation relation -> {
                return describe(relation);
            }
            case LogEntry.Row row -> {
                var table = decoderOf(row.table());
                if (table.isPresent()) {
                    table.get().row(row, bytes);
                }
            }
            case LogEntry.Message(var prefix, var content) -> {
                for (int i = 0; i < tables.size(); i++) {
                    if (prefix.equals(TruncateTrigger.prefix(catalog.table(i)))
                            && !tables.get(i).isLoaded()) {
                        if (!catalog.catchUp(i, transaction)) {
                            return false;
                        }
                        tables.get(i).triggerMessage(content, bytes);
                    }
                }
            }
            case LogEntry.Truncate(var oids) ->
                oids.forEach(oid -> decoderOf(oid).ifPresent(TableDecoder::truncate));
            case LogEntry.Other() -> {}
        }
        return true;
    }

    /** Notes that the server has sent everything before {@code lsn}. This lets the slot advance while the tables are quiet. */
    void sentUpTo(long lsn) throws SQLException, InterruptedException {
        if (!isInTransaction) {
            feed.moveTo(feed.position().advancedTo(lsn));
            addBoundaryIfDue();
        }
    }

    /**
     * Adds a boundary after the last transaction, unless the output may differ from the state that it has left. A migration can
     * change rows without logging them, so the catalog must be checked first, and must not be older than that transaction.
     */
    private void addBoundaryIfDue() throws SQLException, InterruptedException {
        if (feed.needsBoundary()
                && System.nanoTime() - boundaryNanos >= BOUNDARY_INTERVAL.toNanos()
                && feed.position().isConsistent()) {
            if (!hasTransaction || catalog.awaitVisible(transaction, VISIBILITY_TIMEOUT, self)) {
                catalog.refreshIfAltered();
                feed.addBoundary();
            }
            boundaryNanos = System.nanoTime();
        }
    }

    /** Returns the decoder of a relation, unless it is not captured or its load has seen the current transaction. */
    private Optional<TableDecoder> decoderOf(long oid) {
        return Optional.ofNullable(byRelation.get(oid)).filter(table -> !table.isLoaded());
    }

    /** The server describes a relation before its first change, and again whenever its definition may have changed. */
    private boolean describe(LogEntry.Relation relation) throws SQLException {
        byRelation.remove(relation.table());
        for (int i = 0; i < tables.size(); i++) {
            boolean mayHaveIt = catalog.table(i).oid() == relation.table()
                    || catalog.table(i).isPartitioned();
            if (mayHaveIt && !catalog.catchUp(i, transaction)) {
                return false;
            }
            if (feed.position().tables().get(i).schema().includes(relation.table())) {
                byRelation.put(relation.table(), tables.get(i));
                tables.get(i).describe(relation);
            }
        }
        return true;
    }
}
