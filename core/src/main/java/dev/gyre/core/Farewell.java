package dev.gyre.core;

import java.time.Duration;

/**
 * A task that runs before a node shuts down gracefully. A Raft leader, for example, uses one to transfer leadership and
 * to answer its pending proposals.
 *
 * @see NodeContext#beforeEnd
 */
@FunctionalInterface
public interface Farewell {
    /**
     * Starts the task. This method is called once, on the node's thread. The service keeps receiving events while the
     * task runs, and gets {@link Event.EndOfInput} afterwards.
     *
     * @param isReceiving whether messages can still arrive; false if the node is shutting down because its input has
     *     ended
     * @return a promise that completes when the task is finished; the node waits for it for at most {@link #farewellTimeout}
     */
    Promise<?> begin(boolean isReceiving);

    /** Returns how long the node waits for this task at most. The default is five seconds. */
    default Duration farewellTimeout() {
        return Duration.ofSeconds(5); // process supervisors typically wait about ten before they kill a process
    }
}
