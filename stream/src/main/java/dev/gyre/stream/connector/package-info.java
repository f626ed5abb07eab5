/**
 * Building blocks for the authors of sources and sinks that talk to other systems.
 *
 * <p>A worker must not block, so a connector does its I/O on a {@link BackgroundThread}. A source hands the results to
 * the worker through the queues of a {@link ReadAhead}, which bounds the memory of all its partitions together. The page
 * {@code docs/reference/connectors/custom.md} builds a source from both.
 */
package dev.gyre.stream.connector;
