/** Internal. Turns the settings of a test and a seed into a run, and sums up the runs of a sweep. */
package dev.gyre.workloads.sweep;
