/**
 * Internal: the helpers of {@code LocalJob}, which runs a job on threads of one process, and the dry run.
 *
 * <p>They connect the deterministic nodes to the application's threads. Unlike the rest of the runtime, they therefore
 * block and read the system clock.
 */
package dev.gyre.stream.local;
