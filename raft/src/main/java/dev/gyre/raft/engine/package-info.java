/**
 * The engine that keeps a state machine in step with a Raft log, for {@code Replica}, {@code Election} and
 * {@code ReplicatedNode}: the order of all work on the state, snapshots, backups, restores and the quota.
 *
 * <p>{@link dev.gyre.raft.engine.Engine} is the place to start. It knows nothing of commands, or of how entries and
 * states are encoded.
 */
@NullMarked
package dev.gyre.raft.engine;

import org.jspecify.annotations.NullMarked;
