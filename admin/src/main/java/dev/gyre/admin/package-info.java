/**
 * Administration of any {@link dev.gyre.raft.replicated.ReplicatedNode} over the network: status, membership changes,
 * leadership transfers, backups and restores.
 *
 * <p>{@link dev.gyre.admin.AdminClient} is the client for programs:
 *
 * <pre>{@code
 * try (var admin = AdminClient.of(Cluster.at(addresses))) {
 *     List<String> voters = admin.status().voters();
 *     // …
 * }
 * }</pre>
 *
 * <p>{@link dev.gyre.admin.AdminCli} is the command line {@code raft-admin}, to which a service can add commands of its
 * own. {@code docs/reference/operations.md} describes the commands.
 */
package dev.gyre.admin;
