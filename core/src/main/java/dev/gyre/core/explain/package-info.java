/**
 * Explains a failed run. A {@link dev.gyre.core.explain.Recorder} follows a replay step by step, an
 * {@link dev.gyre.core.explain.Explanation} finds the steps that matter, and
 * {@link dev.gyre.core.explain.ConsoleReport} and {@link dev.gyre.core.explain.FailurePage} present them. The package
 * knows neither the simulator nor its front ends, and none of its classes is thread-safe.
 */
package dev.gyre.core.explain;
