package dev.gyre.replica;

import java.util.Optional;

/**
 * One period in which this process is the leader.
 *
 * <p>The period ends by a deadline on this process's own clock, which the leader extends while a majority confirms it. So
 * it ends even if the node's thread, disk or network hangs, and the next leader's begins only after that. This assumes that
 * the members have the same election timeout, and that their monotonic clocks keep running at rates within 10 % of real
 * time. If a leader that has missed its deadline is confirmed again, a new period begins with the same token.
 *
 * <p>A process can still be paused between a check of {@link #isActive} and its next action, and a request can be delayed
 * on its way. Make decisions through the state machine, or send the {@link #fencingToken} with every change to another system.
 *
 * @see Replica#whileLeading
 */
public interface Lead {
    /** The work of a leader. */
    @FunctionalInterface
    interface Task {
        /**
         * Does the work, on a thread of its own, which is interrupted when the leadership ends. If this method throws
         * anything before then, that is logged, and the method is called again after a second.
         */
        void run(Lead lead) throws Exception;
    }

    /**
     * Returns a number that is higher than that of every earlier leader. It is at least the time of day in
     * milliseconds, so that it also keeps rising if the group is restored from an older state. A system that remembers the highest token that
     * it has seen, and refuses lower ones, is safe from deposed leaders.
     */
    long fencingToken();

    /** Returns whether this period has neither ended nor reached its deadline. Once false, the result stays false. */
    boolean isActive();

    /**
     * Returns why the leadership has ended, or nothing while it is {@linkplain #isActive active}.
     *
     * @since 0.3.0
     */
    default Optional<String> endReason() {
        return isActive() ? Optional.empty() : Optional.of("the leadership has ended");
    }
}
