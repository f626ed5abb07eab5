package dev.gyre.examples.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.replicated.Growth;
import dev.gyre.replica.Context;
import dev.gyre.replica.DiskMachine;
import dev.gyre.replica.ReplicaSpec;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A replicated key-value store in SQLite. It needs {@code org.xerial:sqlite-jdbc} at run time, and {@link SqliteServer}
 * runs it.
 *
 * <p>Commands change the table {@code entries} in an open transaction. {@link #commit} adds the position in the log to
 * that transaction, so the two always match after a crash. A checkpoint is a read transaction on a second connection,
 * which SQLite's write-ahead log isolates from later commands.
 */
public final class SqliteStore implements DiskMachine<SqliteStore.Command, SqliteStore.Value> {
    /** The definition for replicas and clients. */
    public static final ReplicaSpec<Command, Value, SqliteStore> SPEC =
            ReplicaSpec.onDisk(SqliteStore.class, SqliteStore::new);

    /** A request to the store. */
    public sealed interface Command {}

    /** Returns the value of a key. */
    public record Get(String key) implements Command {}

    /** Sets the value of a key, and returns the previous one. */
    public record Put(String key, String value) implements Command {}

    /** Removes a key, and returns its previous value. */
    public record Delete(String key) implements Command {}

    /** Adds one to the number at a key, which counts as 0 if it is absent, and returns the sum. */
    public record Increment(String key) implements Command {}

    /** The value of a key, which is empty if the key is absent. */
    public record Value(Optional<String> text) {}

    /** Receives the entries of the store. */
    public interface Visitor {
        /** Receives one entry. */
        void visit(String key, String value) throws IOException;
    }

    private interface Work<T> {
        T run() throws SQLException, IOException;
    }

    private final Path file;
    private final Connection database;

    /** Opens the store in a folder, or creates it there. */
    public SqliteStore(Path folder) {
        file = folder.resolve("store.db");
        database = unchecked(this::connect);
        unchecked(() -> {
            update("CREATE TABLE IF NOT EXISTS entries (key TEXT PRIMARY KEY, value TEXT NOT NULL)");
            update("CREATE TABLE IF NOT EXISTS position (id INTEGER PRIMARY KEY, log_index INTEGER, metadata BLOB)");
            return update("BEGIN");
        });
    }

    private Connection connect() throws SQLException {
        var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        try (var statement = connection.createStatement()) {
            statement.execute("PRAGMA journal_mode = WAL");
            statement.execute("PRAGMA synchronous = FULL"); // Raft cuts its log after a commit
            statement.execute("PRAGMA journal_size_limit = 67108864"); // shrinks the file again after a restore
        }
        return connection;
    }

    @Override
    public Value apply(Command command, Context<Command, Value> context) {
        return new Value(
                switch (command) {
                    case Get(var key) -> get(key);
                    case Put(var key, var value) -> {
                        var previous = get(key);
                        put(key, value);
                        yield previous;
                    }
                    case Delete(var key) -> {
                        var previous = get(key);
                        unchecked(() -> update("DELETE FROM entries WHERE key = ?", key));
                        yield previous;
                    }
                    case Increment(var key) -> Optional.of(increment(key));
                });
    }

    @Override
    public boolean isQuery(Command command) {
        return command instanceof Get;
    }

    @Override
    public Growth growthOf(Command command) {
        return command instanceof Delete ? Growth.NONE : Growth.POSSIBLE;
    }

    /** Counts the pages that are in use, because the file does not shrink when rows are deleted. */
    @Override
    public OptionalLong sizeBytes() throws IOException {
        return checked(() -> {
            try (var select = database.prepareStatement("SELECT (page_count - freelist_count) * page_size"
                            + " FROM pragma_page_count, pragma_freelist_count, pragma_page_size");
                    var rows = select.executeQuery()) {
                return rows.next() ? OptionalLong.of(rows.getLong(1)) : OptionalLong.empty();
            }
        });
    }

    /** Returns the value of a key. */
    public Optional<String> get(String key) {
        return unchecked(() -> {
            try (var select = database.prepareStatement("SELECT value FROM entries WHERE key = ?")) {
                select.setString(1, key);
                try (var rows = select.executeQuery()) {
                    return rows.next() ? Optional.of(rows.getString(1)) : Optional.empty();
                }
            }
        });
    }

    /** Visits all entries in the order of their keys, and returns their number. */
    public long scan(Visitor visitor) {
        return unchecked(() -> scan(database, visitor));
    }

    private static long scan(Connection connection, Visitor visitor) throws SQLException, IOException {
        try (var select = connection.prepareStatement("SELECT key, value FROM entries ORDER BY key");
                var rows = select.executeQuery()) {
            long count = 0;
            for (; rows.next(); count++) {
                visitor.visit(rows.getString(1), rows.getString(2));
            }
            return count;
        }
    }

    private void put(String key, String value) {
        unchecked(() -> update("REPLACE INTO entries VALUES (?, ?)", key, value));
    }

    private String increment(String key) {
        String sum;
        try {
            sum = Long.toString(Math.incrementExact(Long.parseLong(get(key).orElse("0"))));
        } catch (NumberFormatException | ArithmeticException e) {
            // Any other exception would cost a rollback.
            throw new RpcError(ErrorCode.PRECONDITION_FAILED, key + " holds no number that can be incremented");
        }
        put(key, sum);
        return sum;
    }

    @Override
    public Optional<Position> lastCommit() throws IOException {
        return checked(() -> {
            try (var select = database.prepareStatement("SELECT log_index, metadata FROM position");
                    var rows = select.executeQuery()) {
                return rows.next() ? Optional.of(new Position(rows.getLong(1), rows.getBytes(2))) : Optional.empty();
            }
        });
    }

    @Override
    public void commit(Position position) throws IOException {
        checked(() -> {
            update("REPLACE INTO position VALUES (0, ?, ?)", position.index(), position.metadata());
            update("COMMIT");
            return update("BEGIN");
        });
    }

    @Override
    public Checkpoint checkpoint() throws IOException {
        var reader = checked(this::connect);
        checked(() -> {
            reader.setAutoCommit(false);
            try (var statement = reader.createStatement()) {
                // A transaction sees the database as it was at its first read.
                return statement.execute("SELECT count(*) FROM position");
            }
        });
        return new Checkpoint() {
            @Override
            public void write(OutputStream stream) throws IOException {
                var out = new DataOutputStream(new BufferedOutputStream(stream));
                checked(() -> scan(reader, (key, value) -> {
                    out.writeBoolean(true);
                    writeText(out, key);
                    writeText(out, value);
                }));
                out.writeBoolean(false);
                out.flush();
            }

            @Override
            public void close() throws IOException {
                disconnect(reader);
            }
        };
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        var in = new DataInputStream(new BufferedInputStream(stream));
        checked(() -> update("DELETE FROM entries"));
        while (in.readBoolean()) {
            put(readText(in), readText(in));
        }
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        var bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String readText(DataInputStream in) throws IOException {
        var bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return new String(bytes, UTF_8);
    }

    @Override
    public void close() throws IOException {
        disconnect(database);
    }

    private void disconnect(Connection connection) throws IOException {
        checked(() -> {
            connection.close(); // rolls back the open transaction
            return true;
        });
    }

    private int update(String sql, Object... parameters) throws SQLException {
        try (var statement = database.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return statement.executeUpdate();
        }
    }

    private <T> T checked(Work<T> work) throws IOException {
        try {
            return work.run();
        } catch (SQLException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private <T> T unchecked(Work<T> work) {
        try {
            return checked(work);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
