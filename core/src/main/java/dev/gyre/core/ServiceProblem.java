package dev.gyre.core;

/**
 * The codes of the findings of a simulation about the code of a service. Each means that a passing simulation
 * says less about a real host than it seems to. {@link #REAL_CLOCK} and {@link #OWN_THREAD} fail the test unless it
 * {@linkplain dev.gyre.core.simulation.Simulation#allow allows} them, and the others are warnings. Later releases may add codes.
 *
 * @since 0.4.0
 */
public enum ServiceProblem implements ProblemCode {
    /** The service reads the machine's clock. */
    REAL_CLOCK,

    /** The service draws random numbers that do not follow from the seed. */
    UNSEEDED_RANDOM,

    /** The service runs code on other threads. */
    OWN_THREAD,

    /** The service sleeps or waits on the node's thread. */
    BLOCKING_CALL,

    /** The service uses files, sockets or processes on the node's thread. */
    DIRECT_IO,

    /** The service has {@code assert} statements that the JVM skips. */
    ASSERTIONS_DISABLED,

    /** A class file of the service cannot be inspected. */
    CLASS_NOT_INSPECTED
}
