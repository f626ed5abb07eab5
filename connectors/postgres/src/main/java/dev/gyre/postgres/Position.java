package dev.gyre.postgres;

import dev.gyre.stream.api.PermanentFailure;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a source has read.
 *
 * <p>The initial load reads the table in the order of its key, in one snapshot of the database. That snapshot ends with its
 * connection, so after an interruption the rest is read in a later one, as another {@link Part}. The log is then read from
 * before the first snapshot. A change is left out if the snapshot in which its key was loaded has already seen it.
 *
 * @param origin see {@link Publication#origin}; empty at the start
 * @param lsn the position in the log before which all commits have been read
 * @param skip the number of changes of the next transaction that have been read
 * @param parts the parts of the initial load, until the log has been read up to {@code horizon}
 * @param horizon a position after the commits of all transactions that a part has seen
 */
record Position(String origin, long lsn, long skip, List<Part> parts, long horizon) {
    static final Position START = new Position("", 0, 0, List.of(), 0);

    private static final String FORMAT = "postgres 1";

    /**
     * The rows that were loaded in one snapshot: those after the previous part's.
     *
     * @param lastKey the key of its last row, or empty if it extends to the end of the table
     */
    record Part(Visibility snapshot, List<String> lastKey) {}

    boolean isStart() {
        return origin.isEmpty();
    }

    /** Returns whether the initial load is incomplete. */
    boolean isLoading() {
        return isStart() || (!parts.isEmpty() && !parts.getLast().lastKey().isEmpty());
    }

    /** Returns this position with a further part of the load. */
    Position with(Part part, long newHorizon) {
        var all = new ArrayList<>(parts);
        all.add(part);
        return new Position(origin, lsn, skip, all, newHorizon);
    }

    /** Returns this position with another number of changes read of the next transaction. */
    Position skipping(long changes) {
        return new Position(origin, lsn, changes, parts, horizon);
    }

    /** Returns this position after the log has shown that no further transaction commits before {@code later}. */
    Position advancedTo(long later) {
        return later <= lsn ? this : new Position(origin, later, skip, later >= horizon ? List.of() : parts, horizon);
    }

    /** Returns the form for a snapshot, which every job can serialize. */
    Object stored() {
        var load = parts.stream()
                .map(part -> List.of(part.snapshot().text(), part.lastKey()))
                .toList();
        return List.of(FORMAT, origin, lsn, skip, load, horizon);
    }

    static Position parse(Object stored) {
        if (stored instanceof List<?> all
                && all.size() == 6
                && FORMAT.equals(all.get(0))
                && all.get(1) instanceof String origin
                && all.get(2) instanceof Long lsn
                && all.get(3) instanceof Long skip
                && all.get(4) instanceof List<?> load
                && all.get(5) instanceof Long horizon) {
            return new Position(
                    origin,
                    lsn,
                    skip,
                    load.stream().map(part -> parsePart((List<?>) part)).toList(),
                    horizon);
        }
        throw new PermanentFailure(
                "changes",
                "cannot resume from the position " + stored
                        + ", which another kind of source or a later release has stored");
    }

    private static Part parsePart(List<?> stored) {
        return new Part(
                Visibility.parse((String) stored.get(0)),
                ((List<?>) stored.get(1)).stream().map(String.class::cast).toList());
    }
}
