package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to a database, and the thread that waits for it so that no worker has to.
 *
 * <p>Work is done in the order in which it is given, each piece in a transaction of its own. All of it can be repeated: so a piece whose connection has turned out to be cut, or that the database has rolled
 * back for the sake of others, is done once more at once. Behind a piece that has failed nothing is done any more: the job is told, and begins anew from its last snapshot.
 */
final class ConnectionThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ConnectionThread.class);

    /** How long the thread waits for more: as long as the process outlives a job that nobody has closed. */
    private static final long IDLE_SECONDS = 1;

    /** Pieces of work that wait. A worker looks at each before it gives more than a few, so these would be a loop that has gone wild. */
    private static final int MAX_WORK = 1 << 10;

    private final DataSource database;
    private final TableName table;
    private final ThreadPoolExecutor thread;
    private @Nullable Connection connection;
    private @Nullable RuntimeException failure;

    /** Something that is done in a transaction. May be done again. */
    @FunctionalInterface
    interface Work<R> {
        R in(Connection connection) throws SQLException;
    }

    /** @param isAwaited whether a program whose main method is over ends only when the work is done */
    ConnectionThread(DataSource database, TableName table, boolean isAwaited) {
        this.database = database;
        this.table = table;
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WORK),
                Thread.ofPlatform().name(table.toString()).daemon(!isAwaited).factory());
        thread.allowCoreThreadTimeOut(true);
    }

    /** Does something behind all that was given before. */
    <R> Future<R> run(Work<R> work) {
        return thread.submit(() -> repeated(work));
    }

    /** Whether work has ended well; throws what it has thrown. {@link Future#isDone} alone is also true of work that has just failed. */
    static boolean hasSucceeded(Future<?> work) {
        if (!work.isDone()) {
            return false;
        }
        result(work);
        return true;
    }

    /** What has come of work that {@linkplain Future#isDone is done}; throws what it has thrown. */
    static <R> R result(Future<R> done) {
        try {
            return done.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private <R> R repeated(Work<R> work) {
        if (failure != null) {
            throw failure;
        }
        try {
            boolean isFresh = connection == null;
            try {
                return transaction(work);
            } catch (SQLException e) {
                if (isFresh || !DatabaseException.heals(e)) {
                    throw e;
                }
                log.debug("{}: once more, on another connection", table, e);
                return transaction(work);
            }
        } catch (SQLException e) {
            failure = DatabaseException.of(table, e);
            throw failure;
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    private <R> R transaction(Work<R> work) throws SQLException {
        var open = connection == null ? database.getConnection() : connection;
        connection = open;
        try {
            open.setAutoCommit(false);
            var result = work.in(open);
            open.commit();
            return result;
        } catch (SQLException | RuntimeException e) {
            try {
                open.rollback();
            } catch (SQLException lost) {
                e.addSuppressed(lost);
            }
            disconnect();
            throw e;
        }
    }

    /** Gives the connection back: the next piece of work takes another one. */
    private void disconnect() {
        var open = connection;
        connection = null;
        if (open != null) {
            try {
                open.close();
            } catch (SQLException e) {
                log.debug("{}: a connection could not be closed", table, e);
            }
        }
    }

    /** Takes no more work, and lets go when all is done that was given. Does not wait for that. */
    @Override
    public void close() {
        if (!thread.isShutdown()) {
            thread.execute(this::disconnect);
            thread.shutdown();
        }
    }
}
