/** A key-value store with Viewstamped Replication, and mistakes in that protocol. */
@NullMarked
package dev.gyre.bench.bugs.vr;

import org.jspecify.annotations.NullMarked;
