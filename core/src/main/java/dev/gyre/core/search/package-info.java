/**
 * Internal. The search for a failure, which scenarios and workloads share, under JUnit and on the command line. A
 * {@link dev.gyre.core.search.Sweep} runs seeds. Each seed draws a {@link dev.gyre.core.search.World} and some faults
 * of a {@link dev.gyre.core.search.FaultSelection}. The {@link dev.gyre.core.search.Shrinker} reduces a run that fails.
 */
package dev.gyre.core.search;
