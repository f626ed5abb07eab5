package dev.gyre.jdbc;

import dev.gyre.jdbc.ColumnType.Unit;
import dev.gyre.stream.api.PermanentFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The position of a partition, with everything that gives it its meaning. The relation is left to the source's snapshot
 * identity, where a job can accept that it has been renamed.
 *
 * <p>It is stored as a map. Formats before 10 have the list of the column, the number of partitions and the value, in
 * which the least long stands for the start. They divide all tables into {@linkplain Share.Rule#RANGES ranges}.
 *
 * @param rule the rule that the job has started with, which it keeps if the source's settings change
 * @param unit the unit of the cursor, if that is known
 * @param tableId the {@link TableId}, if that is known
 */
record ScanPosition(
        String column, int partitions, Share.Rule rule, Optional<Unit> unit, OptionalLong tableId, Cursor cursor) {
    /** Returns the position of a partition that has not been read yet. */
    static ScanPosition first(ScanSettings<?> scan) {
        return new ScanPosition(
                scan.column,
                scan.partitions,
                scan.following.isPresent() ? Share.Rule.HASH : Share.Rule.RANGES,
                scan.startUnit,
                OptionalLong.empty(),
                scan.start);
    }

    /**
     * Returns the position that {@link #stored} has produced.
     *
     * @throws PermanentFailure if it would refer to other rows with these settings
     */
    static ScanPosition restore(Object stored, ScanSettings<?> scan) {
        var position = parse(stored)
                .orElseThrow(() -> new PermanentFailure(
                        scan.relation.toString(),
                        "cannot be read from the position " + stored + ", which another kind of source has stored."
                                + " Rename the source and drop its state to read all rows"));
        if (!position.column.equals(scan.column) || position.partitions != scan.partitions) {
            throw new PermanentFailure(
                    scan.relation.toString(),
                    "is read by column \"" + scan.column + "\" in " + scan.partitions
                            + " partitions, but the snapshot has a position in column \"" + position.column + "\" and "
                            + position.partitions + " partitions. Restore the original column and number of"
                            + " partitions, or rename the source and drop its state to read all rows again");
        }
        return position;
    }

    private static Optional<ScanPosition> parse(Object stored) {
        if (stored instanceof List<?> parts
                && parts.size() == 3
                && parts.get(0) instanceof String column
                && parts.get(1) instanceof Integer partitions
                && parts.get(2) instanceof Long value) {
            var cursor = value == Long.MIN_VALUE ? Cursor.START : Cursor.after(value);
            return Optional.of(new ScanPosition(
                    column, partitions, Share.Rule.RANGES, Optional.empty(), OptionalLong.empty(), cursor));
        }
        if (stored instanceof Map<?, ?> parts
                && parts.get("column") instanceof String column
                && parts.get("partitions") instanceof Integer partitions
                && parts.get("rule") instanceof String rule) {
            Optional<Unit> unit =
                    parts.get("unit") instanceof String name ? Optional.of(Unit.valueOf(name)) : Optional.empty();
            return Optional.of(new ScanPosition(
                    column, partitions, Share.Rule.valueOf(rule), unit, number(parts, "tableId"), cursor(parts)));
        }
        return Optional.empty();
    }

    private static OptionalLong number(Map<?, ?> parts, String name) {
        return parts.get(name) instanceof Long value ? OptionalLong.of(value) : OptionalLong.empty();
    }

    private static Cursor cursor(Map<?, ?> parts) {
        var through = number(parts, "through");
        if (parts.get("keyColumns") instanceof List<?> columns && parts.get("key") instanceof List<?> values) {
            var names = columns.stream().map(String::valueOf).toList();
            return new Cursor(through, Optional.of(new RowKey(names, new ArrayList<Object>(values))));
        }
        return new Cursor(through, Optional.empty());
    }

    ScanPosition at(Cursor reached) {
        return new ScanPosition(column, partitions, rule, unit, tableId, reached);
    }

    /** Returns this position with what a sample has shown of its table. */
    ScanPosition in(Optional<Unit> presentUnit, OptionalLong presentId) {
        return new ScanPosition(column, partitions, rule, unit.or(() -> presentUnit), presentId, cursor);
    }

    /** Returns the form that a snapshot stores. */
    Object stored() {
        var parts = new TreeMap<String, Object>();
        parts.put("column", column);
        parts.put("partitions", partitions);
        parts.put("rule", rule.name());
        if (!cursor.equals(Cursor.START)) {
            unit.ifPresent(known -> parts.put("unit", known.name()));
            tableId.ifPresent(id -> parts.put("tableId", id));
        }
        cursor.through().ifPresent(value -> parts.put("through", value));
        cursor.key().ifPresent(key -> {
            parts.put("keyColumns", List.copyOf(key.columns()));
            parts.put("key", List.copyOf(key.values()));
        });
        return parts;
    }
}
