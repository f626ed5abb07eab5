package dev.gyre.workloads.spec;

import dev.gyre.core.Outcome;
import dev.gyre.core.history.Operation;

/** Translates operations for checkers. */
public final class CheckerOperationMapper {
    private CheckerOperationMapper() {}

    /** Returns a copy of an operation with a different input and outcome. */
    public static <I, O> Operation<I, O> with(Operation<?, ?> operation, I input, Outcome<O> outcome) {
        return new Operation<>(
                operation.index(),
                operation.process(),
                input,
                operation.invokedNanos(),
                outcome,
                operation.completedNanos());
    }
}
