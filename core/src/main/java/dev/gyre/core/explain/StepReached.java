package dev.gyre.core.explain;

/** Thrown and caught just before the step that was chosen for a debugger. The manual names this class. */
public final class StepReached extends Exception {
    private static final long serialVersionUID = 1;

    StepReached() {}
}
