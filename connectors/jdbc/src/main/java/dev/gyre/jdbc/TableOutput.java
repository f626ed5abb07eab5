package dev.gyre.jdbc;

import dev.gyre.stream.writeahead.RefusalException;
import dev.gyre.stream.writeahead.RefusedRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The table of a sink together with its table of dead letters, as both appends and upserts write them. */
record TableOutput(RowLayout layout, Optional<DeadLetterTable> deadLetters) {
    /** Checks that rows can be written, and creates the table of dead letters if necessary. */
    void open(Connection connection) throws SQLException {
        RowWriter.check(connection, layout);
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
