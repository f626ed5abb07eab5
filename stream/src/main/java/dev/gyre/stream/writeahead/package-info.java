/**
 * The base of exactly-once sinks whose destination cannot keep a transaction open for another process to commit, such as
 * Kafka or a database. Records wait in the snapshot, as in a write-ahead log, and are written when it is committed.
 *
 * <p>Start with {@link WriteAheadWriter}. A connector supplies a {@link RecordBuffer}, which encodes records, and a
 * {@link Destination}, which writes them. {@link RefusalHandler} deals with the records that the destination refuses,
 * and also serves sinks that do not wait for snapshots.
 */
package dev.gyre.stream.writeahead;
