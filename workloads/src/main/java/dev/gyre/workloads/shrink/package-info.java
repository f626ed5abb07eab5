/**
 * Shrinks a failing simulated run and describes the result. A run is a pure function of its seed and its
 * {@link Script}, so parts of the script can be removed as long as the run fails in the same way. The code is
 * deterministic. It depends on {@code simulate}, {@code result} and {@code journal}.
 */
package dev.gyre.workloads.shrink;
