package dev.gyre.bench.stateful.engine;

import java.io.Serializable;

/**
 * A summary of a job's results that does not depend on their order.
 *
 * @param rows the number of rows, which for an updating result is that of its final table
 * @param checksum the sum of the hashes of these rows
 */
public record Digest(long rows, long checksum) implements Serializable {}
