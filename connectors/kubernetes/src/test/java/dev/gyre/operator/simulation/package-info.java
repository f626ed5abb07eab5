/** The operator's planner against the real nodes of a job, in the simulator. Only Kubernetes and the bucket are models. */
package dev.gyre.operator.simulation;
