/** A key-value store with CASPaxos, and mistakes in that protocol. */
@NullMarked
package dev.gyre.bench.bugs.paxos;

import org.jspecify.annotations.NullMarked;
