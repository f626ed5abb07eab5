/** Internal. The faults that act through requests to the nodes: wipes, changes of membership, and rescales. */
package dev.gyre.workloads.operator;
