package dev.gyre.core;

/**
 * The codes of the findings of a simulation: things that it has seen the nodes do, and that no assertion of the test asked
 * about. A finding that no injected fault explains fails the run, unless the test
 * {@linkplain dev.gyre.core.simulation.Simulation#allow allows} its code. Any other is only reported, unless the test
 * {@linkplain dev.gyre.core.simulation.Simulation#forbid forbids} it. Later releases may add
 * codes.
 *
 * @since 0.5.0
 */
public enum SimulationProblem implements ProblemCode {
    /** Code of the application threw, and its host carried on: a machine, a function of a job, or background work. */
    EXCEPTION_SURVIVED,

    /** A message or a reply could not be read by its receiver. */
    MESSAGE_MALFORMED,

    /** A node did not know the type of a message, or denied it to its sender. */
    MESSAGE_REFUSED,

    /** A node stopped with a {@link StorageException}, although no fault had struck its disk. */
    STOP_UNEXPLAINED,

    /** A node never answered a client's request, although it stayed up and answered later ones. */
    REQUEST_UNANSWERED,

    /** A node answered one request twice. */
    REQUEST_ANSWERED_TWICE,

    /** A static field that the nodes read has changed. All simulated nodes share it, whereas processes would not. */
    STATIC_STATE_SHARED,

    /** Two replicas of a {@code RaftService} gave different snapshots after the same entry. */
    SNAPSHOTS_DIFFER,

    /** A service that embeds {@code RaftService} gave no snapshots that could be compared. */
    REPLICAS_NOT_COMPARED,

    /** A fault that the test names had nothing to act on. */
    FAULT_WITHOUT_EFFECT,

    /**
     * A callback of a {@link Promise} led to a successful reply, although it never reads its outcome.
     *
     * @since 0.6.0
     */
    OUTCOME_IGNORED,

    /**
     * The clients of a scenario made requests, and none was served in any seed of the sweep.
     *
     * @since 0.6.0
     */
    NEVER_SERVED,

    /**
     * A checker could not decide whether the history of a scenario is valid.
     *
     * @since 0.6.0
     */
    HISTORY_UNDECIDED
}
