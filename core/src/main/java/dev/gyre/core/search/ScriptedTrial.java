package dev.gyre.core.search;

import dev.gyre.core.explain.Blame;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A finished run of a scenario or a workload, as shrinking and the report of a failure see it.
 *
 * @param <S> its script
 */
public interface ScriptedTrial<S> extends Trial {
    /** Returns the script that repeats the run. */
    S script();

    /** Returns the number of steps of the run, which is a measure of its cost. */
    long steps();

    /** Returns the times at which the faults of the script began. They are later than in the script after a long outage. */
    List<Long> strikeNanos();

    /** Returns a text that is equal for runs that fail in the same way, unless the run has no failure that a shorter one can show. */
    Optional<String> signature();

    /** Returns the sentence that says what failed. */
    String verdict();

    /** Returns the operations that the verdict names. */
    List<Blame> blamed();

    /** Returns the changes of the script that are likely to keep the failure, in the order in which to try them. */
    List<UnaryOperator<S>> guesses();
}
