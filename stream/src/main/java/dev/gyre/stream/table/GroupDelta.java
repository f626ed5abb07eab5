package dev.gyre.stream.table;

/**
 * The net effect of several changes on one group.
 *
 * @param rows the number of rows that have entered, minus the number that have left
 * @param hashes the same for the sums of the hashes of their keys
 * @param aggregate the result of adding and subtracting the rows, starting from the aggregate of no rows
 */
public record GroupDelta(long rows, long hashes, Object aggregate) implements GroupUpdate {}
