/**
 * Tables of databases as sources and sinks of jobs: {@link dev.gyre.jdbc.JdbcSource} and {@link dev.gyre.jdbc.JdbcSink}.
 *
 * <p>Nothing here waits for a database on a worker's thread. Each writer and each partition has a {@code ConnectionThread}: a thread of its own with a connection, to which work is given and whose results are looked at
 * when the worker comes by. Depends on {@code dev.gyre.stream} and on JDBC alone; drivers and pools are the user's.
 */
package dev.gyre.jdbc;
