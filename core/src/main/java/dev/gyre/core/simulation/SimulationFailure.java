package dev.gyre.core.simulation;

import dev.gyre.core.Internal;

/**
 * Thrown when a simulated run fails. The first line of the message names the seed that reproduces it. The cause, if
 * any, is the failed assertion or the exception that ended the run.
 */
public final class SimulationFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final long seed;

    SimulationFailure(long seed, String message, Throwable cause) {
        super(message, cause);
        this.seed = seed;
    }

    /**
     * Creates a failure that a checker has found.
     *
     * @hidden
     */
    @Internal
    public SimulationFailure(long seed, String message) {
        super(message);
        this.seed = seed;
    }

    /** Returns the seed of the failed run, for {@link Simulation#run}. */
    public long seed() {
        return seed;
    }
}
