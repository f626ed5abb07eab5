package dev.gyre.jdbc;

import com.mysql.cj.jdbc.MysqlDataSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.sql.SQLException;
import org.mariadb.jdbc.MariaDbDataSource;
import org.sqlite.SQLiteDataSource;

/** The databases and drivers that the connector is tested with. */
enum Database {
    POSTGRESQL,

    /** PostgreSQL behind PgBouncer in transaction mode. */
    PGBOUNCER,

    MARIADB,
    MARIADB_WITH_MYSQL_DRIVER,
    SQLITE;

    /** Returns an empty database, and starts its server if necessary. */
    Tables fresh() throws SQLException {
        try {
            return switch (this) {
                case POSTGRESQL -> Tables.fresh();
                case PGBOUNCER -> {
                    var name = Tables.fresh().name();
                    yield new Tables(
                            name, Tables.source(ScratchServer.pgBouncer().url("postgresql", name)));
                }
                case MARIADB -> {
                    var name = freshMariaDb();
                    yield new Tables(
                            name, new MariaDbDataSource(ScratchServer.mariaDb().url("mariadb", name)));
                }
                case MARIADB_WITH_MYSQL_DRIVER -> {
                    var name = freshMariaDb();
                    var source = new MysqlDataSource();
                    source.setUrl(ScratchServer.mariaDb().url("mysql", name));
                    yield new Tables(name, source);
                }
                case SQLITE -> {
                    var file = Files.createTempFile("gyre-sqlite", ".db").toFile();
                    file.deleteOnExit();
                    var source = new SQLiteDataSource();
                    source.setUrl("jdbc:sqlite:" + file);
                    source.setSynchronous("OFF");
                    yield new Tables("main", source);
                }
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String freshMariaDb() throws IOException, SQLException {
        var name = Tables.freshName();
        new Tables("", new MariaDbDataSource(ScratchServer.mariaDb().url("mariadb", "")))
                .run("CREATE DATABASE " + name);
        return name;
    }
}
