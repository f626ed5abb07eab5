/**
 * The replicated catalogue of a cluster's further groups: which exist, whether they have been founded, and where they run.
 *
 * <p>{@link dev.gyre.raft.catalogue.Catalogue} is the place to start. All classes are confined to the node's thread.
 */
@NullMarked
package dev.gyre.raft.catalogue;

import org.jspecify.annotations.NullMarked;
