package dev.gyre.jdbc;

import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.writeahead.RefusalException;
import dev.gyre.stream.writeahead.RefusedRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/** The table of a sink together with its table of dead letters, as both appends and upserts write them. */
final class TableOutput {
    private static final Logger log = SafeLogger.of(TableOutput.class);

    private final RowLayout layout;
    private final Optional<DeadLetterTable> deadLetters;
    /** Whether other writers apply changes of the same table, in no common order. */
    private final boolean sharesChanges;

    private volatile Optional<Problem> disorder = Optional.empty();
    private volatile Optional<Problem> finding = Optional.empty();

    TableOutput(RowLayout layout, Optional<DeadLetterTable> deadLetters, boolean sharesChanges) {
        this.sharesChanges = sharesChanges;
        this.layout = layout;
        this.deadLetters = deadLetters;
    }

    RowLayout layout() {
        return layout;
    }

    /** Returns what was wrong with the session of the last transaction or with the table, on any thread. */
    Optional<Problem> finding() {
        return finding.or(() -> disorder);
    }

    /** Updates the finding. A new one is also logged, because in the status a notice of refused rows takes its place. */
    private void checkSession(Connection connection) throws SQLException {
        if (!RowWriter.altersInvalidValues(connection)) {
            finding = Optional.empty();
        } else if (finding.isEmpty()) {
            var problem = OperatorProblem.SQL_MODE_NOT_STRICT.problem("writes to " + layout.table()
                    + " without a strict sql_mode, so the server alters invalid values instead of refusing them. Add"
                    + " STRICT_ALL_TABLES to the sql_mode of its connections");
            log.warn("a sink {}", problem);
            finding = Optional.of(problem);
        }
    }

    /** Checks that rows can be written, and creates the table of dead letters if necessary. */
    void open(Connection connection) throws SQLException {
        RowWriter.check(connection, layout);
        if (sharesChanges
                && RowWriter.dependsOnOrder(
                        connection, layout, column -> layout.columns().stream().anyMatch(column::equalsIgnoreCase))) {
            disorder = Optional.of(
                    OperatorProblem.CONSTRAINT_NEEDS_ORDER.problem(
                            "writes to " + layout.table()
                                    + " from several workers, but that has a second unique key or refers to itself, so a valid change may be refused"
                                    + " if it overtakes one of another row. Use a JdbcMirror, add the sink with writeInOrder, or drop the constraint"));
        }
        checkSession(connection);
        connection.commit();
        if (deadLetters.isPresent()) {
            deadLetters.get().require(connection);
        }
    }

    /**
     * Writes rows and dead letters and commits the transaction, or else rolls it back. The commit is part of this method
     * because a deferred constraint refuses rows only then.
     *
     * @param areInherited whether the rows come from a snapshot. No correction of the program can change their types, so those
     *     that do not fit may become dead letters
     * @return the refusal, if the database has refused one of the rows
     */
    Optional<RefusalException> commit(
            Connection connection, List<Row> rows, List<RefusedRecord<Row>> refused, boolean areInherited)
            throws SQLException {
        RowWriter.requireDurableCommit(connection);
        checkSession(connection);
        if (deadLetters.isPresent()) {
            deadLetters.get().insert(connection, refused);
        }
        try {
            RowWriter.write(connection, rows);
            connection.commit();
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(
                    new RefusalException(RowWriter.refusal(connection, e, areInherited && deadLetters.isPresent())));
        }
    }
}
