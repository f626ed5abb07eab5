/**
 * A benchmark of how quickly {@code maelstrom simulate} finds bugs.
 *
 * <p>Each subpackage but {@code support} has a correct service or application and an enum of bugs, of which the nodes'
 * argument plants one. A bug's Javadoc describes the mistake and an execution that exposes it, and may name a published
 * report of its kind. "Thesis" means Diego Ongaro's dissertation on Raft, and {@code owner/project#1} is an
 * issue or pull request on GitHub.
 *
 * <p>The bugs of {@code paxos}, {@code twophase}, {@code registry}, {@code isr}, {@code cache}, {@code shard} and
 * {@code ledger} are held out, and so is every enum whose name ends in {@code ExtraBug}: they measure the search on
 * bugs that it was not made for. Do not read or run them while you tune it.
 *
 * <p>The services do not check their own invariants, so a bug is found only through what clients observe. They use only
 * the public API of release 0.3.0, so that the same class files run on every version that is compared. The
 * applications need release 0.6.0.
 */
@NullMarked
package dev.gyre.bench.bugs;

import org.jspecify.annotations.NullMarked;
