/**
 * The Raft consensus protocol as a library: a replicated log that a node embeds.
 *
 * <p>Start with {@link dev.gyre.raft.RaftService}. A service embeds it, proposes values, and applies them when they are
 * delivered as {@link dev.gyre.raft.RaftEvent}s, in the same order at every node:
 *
 * <pre>{@code
 * raft = RaftService.embed(node, Op.class);
 * // …
 * raft.propose(new Op(message.request(), delta));
 * // …
 * case Committed(var index, var term, var op, var here) -> {
 *     total += op.delta();
 *     // …
 * }
 * }</pre>
 *
 * <p>{@link dev.gyre.raft.RaftOptions} configures a group, {@link dev.gyre.raft.RaftGroups} runs several groups in one
 * node, and {@link dev.gyre.raft.RaftRecovery} revives a group that has lost its majority. The package
 * {@link dev.gyre.raft.replicated} offers a ready-made node around a state machine, and {@link dev.gyre.raft.session}
 * detects duplicate client requests. The guide is {@code docs/guide/embed-raft.md} in Gyre's repository.
 *
 * <p>Raft takes time, randomness, network and storage from the node, so it runs unchanged on a real network and in the
 * deterministic simulator.
 */
@NullMarked
package dev.gyre.raft;

import org.jspecify.annotations.NullMarked;
