/**
 * The work of one member: applying the log, serving requests, leading, and comparing its state with the other members.
 *
 * <p>{@link dev.gyre.replica.node.Member} is the place to start. All classes are confined to the node's thread.
 */
@NullMarked
package dev.gyre.replica.node;

import org.jspecify.annotations.NullMarked;
