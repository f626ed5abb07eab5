package dev.gyre.core.simulation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a run in which one of its {@link Invariants} did not hold. The message names the invariant, the first
 * step that broke it, the nodes and their values. If the invariant's function threw an exception, that is the cause.
 *
 * @since 0.4.0
 */
public final class BrokenInvariant extends AssertionError {
    private static final long serialVersionUID = 1L;

    /** The name of the invariant. */
    private final String invariant;

    /** The ids of the nodes involved. */
    private final String[] nodes;

    /** The virtual time of the step. */
    private final long atNanos;

    BrokenInvariant(String invariant, List<String> nodes, long atNanos, String detail, @Nullable Throwable cause) {
        super("The invariant \"" + invariant + "\" broke at " + Wording.time(atNanos) + " " + detail, cause);
        this.invariant = invariant;
        this.nodes = nodes.toArray(String[]::new);
        this.atNanos = atNanos;
        setStackTrace(new StackTraceElement[0]); // the step has returned, so no frame is the service's
    }

    /** Returns the name of the invariant. */
    public String invariant() {
        return invariant;
    }

    /** Returns the ids of the nodes involved, beginning with the one whose step broke the invariant. */
    public List<String> nodes() {
        return List.of(nodes);
    }

    /** Returns the virtual time of that step, in nanoseconds since the start of the run. */
    public long atNanos() {
        return atNanos;
    }
}
