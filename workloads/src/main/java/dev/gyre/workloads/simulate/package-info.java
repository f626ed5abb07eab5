/** Internal. Runs workloads in virtual time, with the nodes in this process. A seed determines a run completely. */
package dev.gyre.workloads.simulate;
