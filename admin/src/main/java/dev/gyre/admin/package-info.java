/**
 * Administers any {@link dev.gyre.raft.replicated.ReplicatedNode} over the network. {@link dev.gyre.admin.AdminClient}
 * is the client for programs. {@link dev.gyre.admin.AdminCli} is the command line, to which a service can add commands of
 * its own.
 */
package dev.gyre.admin;
