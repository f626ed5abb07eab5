/** Internal. Runs a workload with any script, for shrinking and for reports, and stores scripts. The code is deterministic. */
package dev.gyre.workloads.shrink;
