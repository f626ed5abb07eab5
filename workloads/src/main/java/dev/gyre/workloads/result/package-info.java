/**
 * Computes the results of a run: its verdicts and statistics under Maelstrom's keys, and their EDN form. The code is
 * deterministic and does no I/O. It depends on {@code engine}, {@code edn} and core's checkers.
 */
package dev.gyre.workloads.result;
