package dev.gyre.replica;

import java.util.Optional;

/**
 * One period in which this process is the leader.
 *
 * <p>A leader can be deposed without knowing it yet, for example during a long pause, so two leaders may briefly act at
 * the same time, and its task may even start after that of its successor. Make decisions through the state machine, or send the {@link #fencingToken} with every change to
 * another system.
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

    /** Returns whether this process is still the leader, as far as it knows. Once false, the result stays false. */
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
