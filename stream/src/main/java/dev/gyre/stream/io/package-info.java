/**
 * Built-in sources and sinks: text files ({@link TextFiles}, {@link FileSink}), collections and ranges
 * ({@link Sources}, {@link Sinks}), and the entries of a Raft log ({@link LogSource}). The connectors for Kafka and JDBC
 * are separate artifacts, and so are the formats CSV and JSON lines.
 *
 * <pre>{@code
 * var job = Job.named(
 *         "errors",
 *         flow -> flow.source("logs", TextFiles.in(input))
 *                 .filter(line -> line.startsWith("ERROR"))
 *                 .sink("errors", TextFiles.transactional(output)));
 * }</pre>
 *
 * <p>The file source and sinks perform blocking I/O on the worker's thread. They read a block at a time, buffer their
 * writes, and fsync once for each snapshot. The pages {@code files.md} and {@code file-sinks.md} in
 * {@code docs/reference/connectors} describe their guarantees and limits.
 */
package dev.gyre.stream.io;
