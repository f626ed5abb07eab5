package dev.gyre.workloads.engine;

import java.util.List;

/**
 * The progress of a run, for display.
 *
 * @param phase the current phase, such as {@code running}
 * @param elapsedNanos how long clients have been running, or how long the current phase has lasted
 * @param limitNanos the maximum for {@code elapsedNanos}
 * @param counts the operations so far
 * @param faults descriptions of the active faults
 */
public record Progress(String phase, long elapsedNanos, long limitNanos, Counts counts, List<String> faults) {
    /** The number of operations invoked, and of completed ones by outcome. */
    public record Counts(int invoked, int ok, int failed, int unknown) {}
}
