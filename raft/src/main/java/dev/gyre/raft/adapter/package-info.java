/** The stored formats of a {@code ReplicatedNode}, in the form that the engine needs. */
@NullMarked
package dev.gyre.raft.adapter;

import org.jspecify.annotations.NullMarked;
