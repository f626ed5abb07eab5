/**
 * The process functions behind tables, outer joins, deduplication, count windows and triggers. Internal.
 *
 * <p>A table is a keyed stream of {@link dev.gyre.stream.api.Change}s. A function that produces one receives all input
 * of a key and timestamp together, updates its state, and passes the key's new row to {@code Rows}, which emits the
 * difference from the previous one. Without timestamps, the same code runs for each record as it arrives.
 *
 * <p>The functions are records, so that each worker can get its own copy of an application's function that has captured
 * an object which is not thread-safe. The names of their states, and the names and components of the records that they
 * store, are part of the snapshot format.
 */
package dev.gyre.stream.table;
