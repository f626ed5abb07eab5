package dev.gyre.core.search;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The results of {@code sometimes} assertions, each of which must hold in at least one run of a sweep. Not thread-safe.
 */
public final class Sometimes {
    /** Names are constants in the code, so more than this means that a name contains data. */
    private static final int NAMES_MAX = 10_000;

    private final SortedMap<String, Integer> runsByName = new TreeMap<>();

    Sometimes() {}

    /**
     * Records one evaluation of an assertion in this run.
     *
     * @throws IllegalArgumentException if the run has more than 10,000 different names
     */
    public void record(String name, boolean condition) {
        runsByName.merge(name, condition ? 1 : 0, Math::max);
        if (runsByName.size() > NAMES_MAX) {
            throw new IllegalArgumentException("a run has more than " + NAMES_MAX + " sometimes assertions, such as \""
                    + name + "\": use a constant name for each");
        }
    }

    /** Adds the results of other runs. */
    void addAll(Sometimes other) {
        other.runsByName.forEach((name, runs) -> runsByName.merge(name, runs, Integer::sum));
    }

    /** Returns the number of runs in which the assertion held, which is 0 for an unknown name. */
    public int runsOf(String name) {
        return runsByName.getOrDefault(name, 0);
    }

    /** Returns the sorted names of the assertions that were evaluated but never held. */
    public List<String> unmet() {
        return runsByName.entrySet().stream()
                .filter(entry -> entry.getValue() == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns a line for each assertion that says in how many runs it held. */
    List<String> lines() {
        return runsByName.entrySet().stream()
                .map(entry -> "\"" + entry.getKey() + "\" "
                        + (entry.getValue() == 0
                                ? "never held"
                                : "held in " + entry.getValue() + (entry.getValue() == 1 ? " seed" : " seeds")))
                .toList();
    }
}
