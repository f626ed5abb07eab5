package dev.gyre.raft.catalogue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The state machine of the catalogue: a map whose only command is a compare-and-set. A command that was delayed or
 * repeated therefore has no effect, and cannot bring back a group that has been deleted since.
 */
final class CatalogueState {
    /** Replaces or removes the record of a group, if it still has the expected {@link #revision}. */
    record Change(String name, long expected, Optional<GroupRecord> group) {}

    record Row(long revision, GroupRecord group) {}

    record Image(long removals, List<Row> rows) {}

    private final TreeMap<String, Row> rows = new TreeMap<>();
    private long removals;

    Optional<GroupRecord> get(String name) {
        return Optional.ofNullable(rows.get(name)).map(Row::group);
    }

    /** Returns the index of a record's last change. All absent names share a revision, so they take no memory. */
    long revision(String name) {
        var row = rows.get(name);
        return row == null ? -removals : row.revision();
    }

    /** Returns the records whose names follow the given one, in order. */
    Stream<GroupRecord> after(String name) {
        return rows.tailMap(name, false).values().stream().map(Row::group);
    }

    /** Applies a change, and returns whether it has taken effect. */
    boolean apply(long index, Change change) {
        if (change.expected() != revision(change.name())) {
            return false;
        }
        if (change.group().isPresent()) {
            rows.put(change.name(), new Row(index, change.group().get()));
        } else {
            rows.remove(change.name());
            removals++;
        }
        return true;
    }

    Image image() {
        return new Image(removals, List.copyOf(rows.values()));
    }

    void restore(Image image) {
        removals = image.removals();
        rows.clear();
        image.rows().forEach(row -> rows.put(row.group().name(), row));
    }
}
