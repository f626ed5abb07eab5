package dev.gyre.core.explain;

/**
 * The place at which a debugger stops before a chosen step. Java has no statement that suspends a program, so the user
 * sets a breakpoint once: on the exception {@link StepReached}, or in the service with the condition
 * {@code Simulation.isAtStep()}.
 */
public final class Breakpoint {
    private static final ThreadLocal<Boolean> IS_AT_STEP = ThreadLocal.withInitial(() -> false);

    private Breakpoint() {}

    /** Returns whether the current thread is running the chosen step. */
    public static boolean isAtStep() {
        return IS_AT_STEP.get();
    }

    /** Runs a step. Its frame also marks where the stack of the step ends. */
    static void run(Runnable step, boolean isChosen) {
        if (!isChosen) {
            step.run();
            return;
        }
        IS_AT_STEP.set(true);
        try {
            throw new StepReached();
        } catch (StepReached expected) {
            step.run(); // Set a breakpoint in your service now, and resume.
        } finally {
            IS_AT_STEP.remove();
        }
    }
}
