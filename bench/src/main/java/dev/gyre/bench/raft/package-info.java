/**
 * The interface between the Raft benchmark and the variants it compares. A {@link dev.gyre.bench.raft.RaftContender}
 * starts a group of three replicas, a {@link dev.gyre.bench.raft.GroupUnderTest} accepts operations, and each replica
 * counts them in a {@link dev.gyre.bench.raft.CountingStateMachine}.
 *
 * <p>Depends only on the JDK. The driver and the contenders depend on this package.
 */
@NullMarked
package dev.gyre.bench.raft;

import org.jspecify.annotations.NullMarked;
