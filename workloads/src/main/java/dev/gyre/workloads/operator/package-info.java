/** Internal. Administration by requests to the nodes: changes of membership, and rescales. */
package dev.gyre.workloads.operator;
