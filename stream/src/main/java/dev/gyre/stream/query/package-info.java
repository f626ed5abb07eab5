/**
 * Queries of a running job's committed state by key. Start with {@link dev.gyre.stream.query.Query}, and see
 * {@code docs/reference/queries.md}.
 */
package dev.gyre.stream.query;
