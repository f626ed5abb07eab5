package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;

/** The families of databases whose differences the connector knows. */
enum Dialect {
    POSTGRESQL,

    /** MySQL and MariaDB, with the driver of either. */
    MYSQL,

    SQLITE,

    /** Any other database, for which only standard SQL and JDBC are used. */
    OTHER;

    static Dialect of(Connection connection) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName().toLowerCase(Locale.ROOT)) {
            case "postgresql" -> POSTGRESQL;
            case "mysql", "mariadb" -> MYSQL;
            case "sqlite" -> SQLITE;
            default -> OTHER;
        };
    }
}
