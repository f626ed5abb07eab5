package dev.gyre.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The trigger that writes the rows of a table to the log before it is truncated, because the log of a truncation names no rows.
 *
 * <p>It emits transactional messages, whose first character says what follows: the names of the columns, one row, or the end.
 * Names and values are in PostgreSQL's text form of a row. Unlike a {@code DELETE}, this fires no other triggers and checks no
 * foreign keys. In a transaction with its own snapshot the trigger might miss rows, so it writes nothing there.
 */
final class TruncateTrigger {
    static final char COLUMNS = 'C';
    static final char ROW = 'R';
    static final char END = 'E';

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** The first version of the server that passes messages on to {@code pgoutput}. */
    private static final int MIN_VERSION = 14;

    /** It runs as its owner, who may read all rows, and with the settings of {@link Capture}, so that values have the same text. */
    private static final String FUNCTION = """
RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET row_security = off SET TimeZone = 'UTC' SET DateStyle = ISO
SET bytea_output = hex SET extra_float_digits = 3 SET IntervalStyle = iso_8601 AS $$
DECLARE
  prefix text := 'gyre truncate ' || TG_RELID;
BEGIN
  IF current_setting('transaction_isolation') LIKE 'read %' THEN
    PERFORM pg_logical_emit_message(true, prefix, convert_to('C(' ||
        string_agg('"' || regexp_replace(attname, '(["\\\\])', '\\1\\1', 'g') || '"', ',' ORDER BY attnum) || ')', 'UTF8'))
      FROM pg_attribute WHERE attrelid = TG_RELID AND attnum > 0 AND NOT attisdropped;
    EXECUTE format($q$SELECT count(pg_logical_emit_message(true, $1, convert_to('R' || ROW(t.*)::text, 'UTF8')))
                      FROM ONLY %s t$q$, TG_RELID::regclass) USING prefix;
    PERFORM pg_logical_emit_message(true, prefix, 'E'::text);
  END IF;
  RETURN NULL;
END $$""";

    private static final String NAMES = """
SELECT format('%I.%I', nspname, 'gyre_truncate_' || c.oid),
       EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'gyre_truncate' AND tgenabled <> 'D')
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = ?::oid""";

    private TruncateTrigger() {}

    /** Returns the prefix of the messages about a table. */
    static String prefix(CapturedTable table) {
        return "gyre truncate " + table.oid();
    }

    /** Creates the trigger of a table unless it has one. */
    static void require(Connection control, Capture<?> capture, CapturedTable table) throws SQLException {
        if (control.getMetaData().getDatabaseMajorVersion() < MIN_VERSION) {
            throw capture.failure(
                    "is on a server that cannot log truncated rows. truncations() needs PostgreSQL " + MIN_VERSION);
        }
        var names = Sql.rows(control, NAMES, String.valueOf(table.oid())).getFirst();
        if (Sql.isTrue(names.get(1))) {
            return;
        }
        var function = names.getFirst();
        var statements = String.join(
                ";\n",
                "DROP FUNCTION IF EXISTS " + function + " CASCADE",
                "CREATE FUNCTION " + function + "() " + FUNCTION,
                "CREATE TRIGGER gyre_truncate BEFORE TRUNCATE ON " + table.name() + " EXECUTE FUNCTION " + function
                        + "()",
                "REVOKE EXECUTE ON FUNCTION " + function + " FROM PUBLIC",
                "ALTER TABLE " + table.name() + " ENABLE ALWAYS TRIGGER gyre_truncate");
        try {
            // The statements form one transaction. While it waits for its lock, writers wait too, so it gives up soon
            // and is retried.
            Sql.run(control, "SET lock_timeout = '1s'");
            Sql.run(control, statements);
            Sql.run(control, "RESET lock_timeout");
        } catch (SQLException e) {
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw capture.failure(
                        "needs a trigger for truncations(), which this user may not create. Run as the table's owner:\n"
                                + statements,
                        e);
            }
            throw e;
        }
    }

    /** Returns the values of a message with a row or with the names of the columns. */
    static @Nullable String[] values(String message) {
        var values = new ArrayList<@Nullable String>();
        int end = message.length() - 1; // the closing parenthesis
        for (int at = 2; at <= end; at++) {
            var value = new StringBuilder();
            int start = at;
            for (boolean isQuoted = false; at < end && (isQuoted || message.charAt(at) != ','); at++) {
                char c = message.charAt(at);
                if (c == '\\' || (c == '"' && isQuoted && message.charAt(at + 1) == '"')) {
                    value.append(message.charAt(++at));
                } else if (c == '"') {
                    isQuoted = !isQuoted;
                } else {
                    value.append(c);
                }
            }
            values.add(at == start ? null : value.toString());
        }
        return values.toArray(new @Nullable String[0]);
    }
}
