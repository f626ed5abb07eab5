/**
 * The services behind the administration protocols: status, membership, leadership, and the way of backups and restores
 * to a group's state.
 *
 * <p>{@link dev.gyre.raft.admin.NodeAdmin} is the place to start. All classes are confined to the node's thread.
 */
@NullMarked
package dev.gyre.raft.admin;

import org.jspecify.annotations.NullMarked;
