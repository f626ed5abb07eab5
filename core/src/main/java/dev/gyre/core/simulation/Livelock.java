package dev.gyre.core.simulation;

/** Ends a run that has exceeded its {@link StepBudget}. */
final class Livelock extends AssertionError {
    private static final long serialVersionUID = 1L;

    Livelock(String description) {
        super(description, null);
    }
}
