/**
 * Example: reliable broadcast with batching and retries. Start with {@link dev.gyre.examples.broadcast.BroadcastNode}.
 *
 * <p>A node keeps only one log position per neighbour, however long that neighbour is unreachable.
 * {@code docs/reference/workloads.md} explains how batching trades messages for latency in the Fly.io challenges.
 */
package dev.gyre.examples.broadcast;
