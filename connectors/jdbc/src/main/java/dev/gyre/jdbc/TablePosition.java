package dev.gyre.jdbc;

import dev.gyre.stream.api.PermanentFailure;
import java.util.List;

/**
 * How far a partition is read, and of what: with another column or another number of partitions its rows would be others.
 *
 * @param read the value of the rising column up to which all rows have been emitted, or {@link PartitionRowReader#NOTHING}
 */
record TablePosition(String column, int partitions, long read) {
    TablePosition at(long value) {
        return new TablePosition(column, partitions, value);
    }

    Object toObject() {
        return List.of(column, partitions, read);
    }

    /**
     * This partition at a position that was kept.
     *
     * @throws PermanentFailure when that is of another source
     */
    TablePosition from(Object kept, TableName table) {
        if (kept instanceof List<?> parts
                && parts.size() == 3
                && parts.get(0).equals(column)
                && parts.get(1).equals(partitions)
                && parts.get(2) instanceof Long value) {
            return at(value);
        }
        throw new PermanentFailure(
                table.toString(),
                "is read by column \"" + column + "\" in " + partitions + " partitions, and the job goes on from "
                        + kept + ": go on with the column and the number that there were, or give the source another"
                        + " name to read all rows again");
    }
}
