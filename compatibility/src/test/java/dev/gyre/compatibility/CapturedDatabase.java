package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.jdbc.testing.PostgresServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A temporary PostgreSQL server that can be saved as a script, and rebuilt so that a stored position of change capture
 * is valid in it. A copy of its data folder would take megabytes, and would open only with the same major version.
 *
 * <p>A position names the server's system identifier, the OIDs of a table and of its publication, transaction ids, and a
 * location in the log. The rebuilt server is given the same identifier and OIDs. For the other two only the order
 * matters. The original server skips ahead at its start, so the rebuilt one repeats the transactions that the job has read
 * before the position. It then skips past the end of the original, and repeats the others.
 */
final class CapturedDatabase implements AutoCloseable {
    private static final String SCRIPT = "database.sql";
    private static final String IDENTIFIER = "system-identifier.txt";

    /** Separates the transactions of the script. */
    private static final String SEPARATOR = ";\n-- next transaction\n";

    /** Room for the OIDs that other versions of PostgreSQL need in addition, such as those of constraints. */
    private static final int SPARE_OIDS = 100;

    private static final String SKIP_TO_OID = "DO $$ BEGIN WHILE lo_create(0)::bigint + 1 < %s LOOP END LOOP; END $$";

    private static final String SKIP_PAST = """
            DO $$ BEGIN
                WHILE pg_current_xact_id() <= '%s' LOOP COMMIT; END LOOP;
                WHILE pg_logical_emit_message(false, 'padding', '') <= '%s' LOOP PERFORM pg_switch_wal(); END LOOP;
            END $$""";

    private static final String PUBLICATIONS = """
            SELECT format('CREATE PUBLICATION %I FOR TABLE ONLY %s', pubname, prrelid::regclass)
            FROM pg_publication p JOIN pg_publication_rel r ON r.prpubid = p.oid""";

    private final PostgresServer server;
    private final List<String> script = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();

    CapturedDatabase() throws IOException {
        server = PostgresServer.start();
    }

    String url() {
        return server.url();
    }

    /** Runs statements in one transaction, without recording them, and returns the first column of the result. */
    List<String> run(String sql) throws SQLException {
        var values = new ArrayList<String>();
        try (var connection = DriverManager.getConnection(url());
                var statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                var rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    private String value(String expression) throws SQLException {
        return run("SELECT " + expression).getFirst();
    }

    /** Advances the transaction ids and the log beyond those of a server that is being rebuilt. */
    void beginRecording() throws SQLException {
        run(SKIP_PAST.formatted(2_000, "0/4000000"));
    }

    /** Creates a table, and records it with its OID. */
    void createTable(String name, String columns) throws SQLException {
        var create = "CREATE TABLE " + name + " (" + columns + ")";
        skipSpareOids();
        run(create);
        script.add(SKIP_TO_OID.formatted(value("'" + name + "'::regclass::oid")));
        script.add(create);
        skipSpareOids();
    }

    private void skipSpareOids() throws SQLException {
        run("SELECT lo_create(0) FROM generate_series(1, " + SPARE_OIDS + ")");
    }

    /** Runs and records a transaction that the job reads completely before its snapshot. */
    void commitRead(String sql) throws SQLException {
        run(sql);
        script.add(sql);
    }

    /** Runs and records a transaction that the job has not finished reading at its snapshot. */
    void commitUnread(String sql) throws SQLException {
        run(sql);
        unread.add(sql);
    }

    /** Records the publication, the slot and the triggers that the job's only source has created. */
    void recordSource() throws SQLException {
        script.add(SKIP_TO_OID.formatted(value("oid FROM pg_publication")));
        script.addAll(run(PUBLICATIONS));
        script.addAll(run("SELECT pg_get_functiondef(tgfoid) || ';' || pg_get_triggerdef(oid) FROM pg_trigger"));
        script.addAll(run("""
                SELECT format('ALTER TABLE %s ENABLE ALWAYS TRIGGER %I', tgrelid::regclass, tgname)
                FROM pg_trigger WHERE tgenabled = 'A'"""));
        script.addAll(run("""
                SELECT format('SELECT pg_create_logical_replication_slot(%L, %L)', slot_name, plugin)
                FROM pg_replication_slots"""));
    }

    /** Writes what has been recorded into a folder. */
    void save(Path folder) throws IOException, SQLException {
        var all = new ArrayList<>(script);
        all.add(SKIP_PAST.formatted(value("pg_current_xact_id()"), value("pg_current_wal_insert_lsn()")));
        all.addAll(unread);
        Files.writeString(folder.resolve(SCRIPT), String.join(SEPARATOR, all));
        Files.writeString(folder.resolve(IDENTIFIER), value("system_identifier FROM pg_control_system()"));
    }

    /** Turns this server, which must be unused, into the one that was saved in a folder. */
    void rebuild(Path folder) throws IOException, InterruptedException, SQLException {
        setIdentifier(Long.parseLong(Files.readString(folder.resolve(IDENTIFIER))));
        for (var transaction : Files.readString(folder.resolve(SCRIPT)).split(SEPARATOR, -1)) {
            run(transaction);
        }
    }

    /** Overwrites the first field of the control file. {@code pg_resetwal} then writes a matching checksum and log. */
    private void setIdentifier(long identifier) throws IOException, InterruptedException, SQLException {
        var data = Path.of(value("current_setting('data_directory')"));
        var programs = Path.of(value("setting FROM pg_config WHERE name = 'BINDIR'"));
        run("CHECKPOINT");
        server.kill();
        try (var control = FileChannel.open(data.resolve("global/pg_control"), StandardOpenOption.WRITE)) {
            control.write(ByteBuffer.allocate(Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .putLong(0, identifier));
        }
        var command = new ArrayList<String>();
        if ("root".equals(System.getProperty("user.name"))) { // the server then runs as another user
            command.addAll(List.of("setpriv", "--reuid=" + Files.getOwner(data).getName()));
        }
        command.addAll(List.of(programs.resolve("pg_resetwal").toString(), "--force", data.toString()));
        var reset = new ProcessBuilder(command)
                .directory(data.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(reset.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(reset.waitFor())
                .as("the exit code of pg_resetwal: %s", output)
                .isZero();
        server.restart();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
