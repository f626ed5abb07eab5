/**
 * Mostly internal: the Raft algorithm as a pure state machine, and the value types that configure and describe a group.
 * The package is exported because the API of {@link dev.gyre.raft.RaftService} uses a few of its types. It remains
 * compatible, but applications need only these:
 * <ul>
 *   <li>{@link dev.gyre.raft.core.RaftSettings}, with {@link dev.gyre.raft.core.Timing},
 *       {@link dev.gyre.raft.core.Limits} and {@link dev.gyre.raft.core.Compaction}, to tune a group;
 *   <li>{@link dev.gyre.raft.core.Membership}, to name or change its members;
 *   <li>{@link dev.gyre.raft.core.Status} and its parts, such as {@link dev.gyre.raft.core.RoleName} and
 *       {@link dev.gyre.raft.core.Position}, to inspect it.
 * </ul>
 *
 * <p>For example, these are settings for links with a round trip of 400 ms:
 *
 * <pre>{@code
 * var timing = Timing.of(Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofMillis(400));
 * var settings = new RaftSettings(timing, Limits.defaults(), Compaction.defaults(), OptionalDouble.empty());
 * }</pre>
 *
 * <p>To read the algorithm, start with {@link dev.gyre.raft.core.RaftCore}, and then {@link dev.gyre.raft.core.Output},
 * which defines what the code that drives the core must do. This package calls that code the <em>host</em>. Section
 * numbers such as §3.4 refer to Diego Ongaro's thesis, <cite>Consensus: Bridging Theory and Practice</cite> (2014).
 *
 * <p>The package is deterministic: it uses no I/O, threads, clocks or unseeded random numbers.
 */
@NullMarked
package dev.gyre.raft.core;

import org.jspecify.annotations.NullMarked;
