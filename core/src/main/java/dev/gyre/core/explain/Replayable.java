package dev.gyre.core.explain;

import java.util.List;

/** A failed simulation that can be repeated. */
public interface Replayable {
    /** Repeats the run, and returns whether it fails in the same way. */
    boolean fails(Rerun rerun);

    /** Returns whether the run can be given other futures, which takes a script from which to remove faults. */
    boolean hasFutures();

    /** Returns the sentence that says what failed. */
    String verdict();

    /** Returns the operations that the verdict names. */
    default List<Blame> blamed() {
        return List.of();
    }
}
