package dev.gyre.jdbc;

import java.sql.Connection;

/** An application's query, which is read like a view. */
record Subquery(String sql) implements Relation {
    /** The length at which messages cut the text. */
    private static final int SHOWN_CHARS = 80;

    Subquery {
        sql = sql.strip().replaceFirst("\\s*;$", "");
        if (sql.isEmpty()) {
            throw new IllegalArgumentException("the query must not be empty");
        }
    }

    @Override
    public String quoted(Connection connection) {
        return "(" + sql + "\n)"; // the last line may be a comment
    }

    /** Returns the text with each run of white space as one blank, so that it may be formatted anew. */
    @Override
    public String qualified() {
        return "(" + sql.replaceAll("\\s+", " ") + ")";
    }

    @Override
    public String toString() {
        var text = qualified();
        return "query " + (text.length() <= SHOWN_CHARS ? text : text.substring(0, SHOWN_CHARS) + "…)");
    }
}
