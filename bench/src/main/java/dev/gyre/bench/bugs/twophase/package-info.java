/** A sharded store with two-phase commit and write-ahead logs, and mistakes in that protocol. */
@NullMarked
package dev.gyre.bench.bugs.twophase;

import org.jspecify.annotations.NullMarked;
