package dev.gyre.stream.life;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The counts of what became of the changes in a sweep. This class is thread-safe. */
final class Census {
    /** The row of all versions that were deployed while all nodes were stopped. */
    static final String AT_ONCE = "all nodes at once";

    /** The row of all versions that ran beside another. */
    static final String MIXED = "node by node";

    /** The outcome of a version's trial. */
    enum Fate {
        ACCEPTED,
        REFUSED,
        /** It ran at one node, which was then restarted with the old version. */
        WITHDRAWN
    }

    private final Map<String, List<Fate>> rows = new TreeMap<>();

    /** Counts a version. A refusal is attributed only to those of its changes that are not allowed. */
    synchronized void count(List<Change> changes, boolean isMixed, Fate fate) {
        row(isMixed ? MIXED : AT_ONCE).add(fate);
        changes.stream()
                .filter(change -> fate != Fate.REFUSED || !change.isAllowed())
                .forEach(change -> row(change.name()).add(fate));
    }

    synchronized int get(String row, Fate fate) {
        return Collections.frequency(row(row), fate);
    }

    private List<Fate> row(String name) {
        return rows.computeIfAbsent(name, first -> new ArrayList<>());
    }

    @Override
    public synchronized String toString() {
        var table = new StringBuilder(line("change", "drawn", "accepted", "refused", "withdrawn"));
        rows.forEach((name, all) -> table.append(
                line(name, all.size(), get(name, Fate.ACCEPTED), get(name, Fate.REFUSED), get(name, Fate.WITHDRAWN))));
        return table.toString();
    }

    private static String line(Object... cells) {
        return "%-24s %9s %9s %9s %9s%n".formatted(cells);
    }
}
