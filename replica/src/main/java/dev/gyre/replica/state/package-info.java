/**
 * The replicated state: the application's machine, and the sessions, timers and events that are replicated with it.
 *
 * <p>{@link dev.gyre.replica.state.ReplicatedMachine} is the place to start. This package knows nothing of the network;
 * it turns log entries into answers, and the state into snapshots.
 */
@NullMarked
package dev.gyre.replica.state;

import org.jspecify.annotations.NullMarked;
