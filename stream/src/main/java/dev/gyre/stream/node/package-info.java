/**
 * Internal: the service that runs one node of a job.
 *
 * <p>{@link dev.gyre.stream.node.JobNode} connects the job's Raft group, the coordinator and the local worker.
 * {@code WorkerSupervisor} creates and closes that worker as the replicated decisions require, and reports back to the
 * leader. {@link dev.gyre.stream.node.JobConsole} and {@link dev.gyre.stream.node.MembershipAdminService} answer
 * clients.
 *
 * <p>{@code CoordinatorConnection} is the way to the leader, and {@link dev.gyre.stream.node.Deployment} has everything in
 * which local jobs and clusters differ.
 *
 * <p>{@code ProgramFacts}, {@code InputFolder} and {@code OutputFolders} provide the checks that the nodes of a cluster run
 * the same program on the same folders.
 *
 * <p>The package is deterministic: time, randomness, messages and storage come from the node's context. Only the folders
 * of file sources and sinks are reached directly, through those connectors.
 */
package dev.gyre.stream.node;
