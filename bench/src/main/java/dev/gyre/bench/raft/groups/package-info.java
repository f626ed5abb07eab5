/** Many Raft groups on three nodes, beside one. Real time and real files. */
@NullMarked
package dev.gyre.bench.raft.groups;

import org.jspecify.annotations.NullMarked;
