package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** A table, a view or the result of a query. Its {@code toString} is the name that messages show. */
sealed interface Relation permits TableName, Subquery {
    /** Returns the SQL that stands for this relation after {@code FROM}. */
    String quoted(Connection connection) throws SQLException;

    /** Returns the text that identifies this relation in snapshots. */
    String qualified();
}
