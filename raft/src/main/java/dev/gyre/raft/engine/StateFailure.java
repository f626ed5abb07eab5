package dev.gyre.raft.engine;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Problem;

/**
 * A failure to commit, open or restore a state, which is unusable until it has been rolled back.
 *
 * @param isPermanent whether a rollback cannot help
 * @param inARow the number of failures since the state was last stored, including this one
 */
public record StateFailure(Problem problem, Throwable cause, boolean isPermanent, int inARow) {
    /** Returns the exception that stops a node for this failure. */
    public InvariantViolation toViolation() {
        return new InvariantViolation(problem.text(), cause);
    }
}
