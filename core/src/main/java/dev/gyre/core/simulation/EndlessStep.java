package dev.gyre.core.simulation;

/** Ends a step that has exceeded the time limit of the {@link StepWatchdog}. Its stack trace is that of the step. */
final class EndlessStep extends AssertionError {
    private static final long serialVersionUID = 1L;

    static final String WHAT = "is stuck in an endless step";
    static final String ADVICE = "Look for a loop that never ends or a call that blocks. If the step is only slow, set"
            + " the system property " + StepWatchdog.PROPERTY + " to a higher limit, or to 0 for none.";

    EndlessStep(String node, StackTraceElement[] stack) {
        super(node + " " + WHAT + ". " + ADVICE, null);
        setStackTrace(stack);
    }
}
